package org.kingcobra.workload.market;

import com.google.protobuf.ByteString;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.market.MarketStatus;
import org.kingcobra.market.MessagingCommands.GrantRight;
import org.kingcobra.market.MessagingCommands.Grantee;
import org.kingcobra.market.MessagingCommands.RevokeRight;
import org.kingcobra.market.MessagingCommands.Right;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.workload.market.ActivityCounts.Kind;

/** A reference model of the owner of one queue or topic, and of the rights to it. The simulated group has no parties. */
final class AccessModel {
    private record Grant(Right right, Grantee grantee) {}

    private final String name;
    private final Set<Right> rights;
    private final List<String> wrong;
    private final ActivityCounts tally;
    private final Set<Grant> grants = new HashSet<>(); // never iterated
    private Model.Clients clients = Model.Clients.OPEN;
    /** It stays after a deletion, because the name does. */
    private Optional<ClientId> owner = Optional.empty();

    private boolean exists;

    /** @param wrong receives the wrong answers */
    AccessModel(String name, Set<Right> rights, List<String> wrong, ActivityCounts tally) {
        this.name = name;
        this.rights = rights;
        this.wrong = wrong;
        this.tally = tally;
    }

    void serves(Model.Clients present) {
        clients = present;
    }

    void created(ClientId creator) {
        owner = Optional.of(creator);
        exists = true;
    }

    void deleted() {
        grants.clear();
        exists = false;
    }

    /** The owner; empty while there is no such queue or topic. */
    Optional<ClientId> owner() {
        return owner.filter(any -> exists);
    }

    void done(ByteString payload, ClientId signer) {
        NamedRequest.decode(payload, GrantRight.class)
                .filter(grant -> isChangedBy(signer, grant.name(), grant.right()))
                .ifPresent(grant -> grants.add(new Grant(grant.right(), grant.grantee())));
        NamedRequest.decode(payload, RevokeRight.class)
                .filter(revoke -> isChangedBy(signer, revoke.name(), revoke.right()))
                .ifPresent(revoke -> grants.remove(new Grant(revoke.right(), revoke.grantee())));
    }

    private boolean isChangedBy(ClientId signer, String changed, Right right) {
        boolean isChanged = changed.equals(name) && rights.contains(right);
        if (isChanged && !owner().equals(Optional.of(signer))) {
            wrong.add(signer + " has changed the right " + right + " without being the owner");
        }
        return isChanged;
    }

    /** Whether a client is the owner, or belongs to the staff. */
    boolean isInsider(ClientId client) {
        return owner.equals(Optional.of(client))
                || clients.permitOf(client)
                        .filter(permit -> permit.role() == Permit.Role.CLIENT)
                        .isPresent();
    }

    private boolean has(Right right, ClientId client) {
        return !clients.needPermits()
                || isInsider(client)
                || grants.contains(new Grant(right, new Grantee.OneClient(client)))
                || grants.contains(new Grant(right, new Grantee.Everybody()));
    }

    /** Checks the reply to a request that needs a right. */
    void used(Right right, ClientId signer, Reply reply) {
        boolean isDenied = reply.is(MarketStatus.RIGHT_NOT_GRANTED);
        if (has(right, signer) ? isDenied : reply.isDone()) {
            wrong.add(signer + " gets " + reply.statusName() + " for a request that needs the right " + right);
        } else if (isDenied) {
            tally.count(Kind.DENIALS);
        } else if (reply.isDone() && clients.needPermits() && !isInsider(signer)) {
            tally.count(Kind.GRANTED_USES);
        }
    }

    /** Checks that exactly the holders of a right can read the events of a topic. */
    void compare(Right right, String topic, List<ClientId> readers, GroupState state) {
        for (ClientId reader : readers) {
            if (exists && state.permits(reader) && state.mayRead(reader, topic) != has(right, reader)) {
                wrong.add("the access of " + reader + " to the events " + topic + " differs from its right " + right);
            }
        }
    }
}
