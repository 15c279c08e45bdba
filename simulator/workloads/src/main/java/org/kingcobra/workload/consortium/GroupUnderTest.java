package org.kingcobra.workload.consortium;

import static java.util.Objects.requireNonNull;

import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.admin.ClientRequests.PermitClient;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.internal.event.ExecutorOutput;

/** A group as its clients use it: the simulated replicas of a consortium, or a {@link SingleExecutorGroup}. */
interface GroupUnderTest {
    /** The state after the newest batch. The caller must not change it. */
    GroupState state();

    /** The present key of each party. */
    SortedMap<String, Identity> partyKeys();

    Identity newKey();

    /** Orders one operation in a batch of its own. */
    Reply call(Identity key, RequestedOperation operation);

    /** Advances running time in one step. */
    void advance(long micros);

    default Digest groupId() {
        return state().configurations().groupId();
    }

    default <R> R read(Query<R> query) {
        return ExecutorOutput.read(state(), query).orThrow();
    }

    default Reply callAs(String party, AuthorityCommands.Command command) {
        return call(
                requireNonNull(partyKeys().get(party)),
                new RequestedOperation(
                        AuthorityCommands.TAG,
                        command.in(state().configurations().newest().number())));
    }

    default Reply callAs(String party, Request<?> request) {
        return call(requireNonNull(partyKeys().get(party)), RequestedOperation.of(request));
    }

    /** The party permits clients, and may replace their keys. */
    default void permit(String party, List<Identity> clients) {
        send(
                requireNonNull(partyKeys().get(party)),
                clients.stream()
                        .map(client -> PermitClient.signedBy(client, groupId(), party, Permit.KeyRecovery.BY_PARTY))
                        .map(RequestedOperation::of)
                        .toList());
    }

    /** Orders operations that must succeed. */
    default void send(Identity key, List<RequestedOperation> operations) {
        operations.forEach(operation -> call(key, operation).orThrow());
    }

    /** The parties approve a command in turn until it runs. Returns the last reply. */
    default Reply govern(AuthorityCommands.Command command) {
        Iterator<String> parties = partyKeys().keySet().iterator();
        Reply reply = callAs(parties.next(), command);
        while (reply.proposal().isPresent() && parties.hasNext()) {
            reply = callAs(parties.next(), command.approving(reply.proposal().getAsLong()));
        }
        return reply;
    }
}
