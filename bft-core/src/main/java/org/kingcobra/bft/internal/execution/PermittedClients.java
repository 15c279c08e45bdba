package org.kingcobra.bft.internal.execution;

import static org.kingcobra.bft.model.Invariants.stopUnlessCommon;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.OptionalInt;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.crypto.SignatureCheck;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.internal.wire.ClientPolicyProto;
import org.kingcobra.bft.membership.ClientPolicy;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.Journal;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.state.ReplicatedCell;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;

/** The {@link ClientPolicy} and its list, as replicated state. */
final class PermittedClients {
    /** The most keys that the authority as a whole may permit. Such a key leaves no entry when it is revoked. */
    static final int LISTED_MAX = 1 << 20;

    private static final long DEPOSIT_STEPS_MAX = 1 << 13;

    private final Configurations configurations;
    private final Journal journal;
    private final ReplicatedCell<ClientPolicy> policy;

    /** The sequence of each key's permit. */
    private final ReplicatedMap<ClientId, Long> listed;

    private final PartyKeys parties;

    PermittedClients(StateSpace space, Configurations configurations, PartyKeys parties) {
        this.parties = parties;
        this.configurations = configurations;
        this.journal = space.journal();
        this.policy = space.cell(
                "client-policy",
                ClientPolicy.CODEC,
                configurations.chain().newest().parties().isEmpty() ? ClientPolicy.OPEN : ClientPolicy.LISTED);
        this.listed = space.map("permitted-clients", Codec.CLIENT, Codec.LONG);
    }

    /** Takes over the policy and the list of a recovered group. */
    void inherit(PermittedClients old) {
        policy.set(old.policy.get());
        old.listed.view().forEach(listed::put);
    }

    /** Call this between commands only, because it restarts the work meter. */
    boolean permits(ClientId client, MountedServices services, ServiceFailure.Log failures) {
        return !policy.get().restricted()
                || listed.contains(client)
                || parties.partyOf(client).isPresent()
                || configurations.chain().newest().isAuthorityKey(client)
                || configurations.chain().newest().replicaIdOf(client) >= 0
                || hasDeposit(client, services, failures);
    }

    /**
     * Whether a key was a party's, and acts for none any more. In an open group any party could claim and revoke a stranger's key, so
     * only a bound key counts there.
     */
    boolean isRevoked(ClientId key) {
        return (parties.ownerOf(key).isPresent()
                        || (parties.isClaimed(key) && policy.get().equals(ClientPolicy.LISTED)))
                && parties.partyOf(key).isEmpty()
                && !listed.contains(key)
                && !configurations.chain().newest().isAuthorityKey(key);
    }

    /** On a party's command about its own clients: apply it at once. Empty if the command needs approvals. */
    Optional<Reply> editOwn(Ordered ordered, AuthorityCommandProto command, SignatureCheck signatures) {
        String party = configurations.chain().newest().parties().get(ordered.client());
        ByteString key = command.hasPermit() ? command.getPermit() : command.getRevoke();
        if (party != null && command.hasDropPermitsSince()) {
            return Optional.of(Reply.done(Codec.LONG.encode(parties.dropSince(party, command.getDropPermitsSince()))));
        } else if (party == null || key.size() != ClientId.BYTES) {
            return Optional.empty();
        }
        ClientId client = new ClientId(ByteString.copyFrom(key.asReadOnlyByteBuffer()));
        if (!command.hasPermit()) {
            return parties.revoke(party, client) ? Optional.of(Reply.DONE) : Optional.empty();
        }
        return Optional.of(
                listed.contains(client)
                        ? Reply.refused(CoreStatus.RECONFIGURATION_REFUSED, CoreReason.KEY_OF_THE_GROUP.with())
                        : parties.permit(ordered, client, command.getConsent(), signatures));
    }

    @SuppressWarnings("IllegalCatch") // Services of users may throw anything.
    private boolean hasDeposit(ClientId client, MountedServices services, ServiceFailure.Log failures) {
        OptionalInt position = services.position(policy.get().depositService());
        int mark = journal.mark();
        journal.work().start(DEPOSIT_STEPS_MAX);
        try {
            return position.isPresent()
                    && services.at(position.getAsInt()).deposit(client)
                            >= policy.get().depositMin();
        } catch (Throwable thrown) {
            stopUnlessCommon(thrown);
            failures.add(new ServiceFailure(services.name(position.getAsInt()), "the deposit of " + client, thrown));
            return false;
        } finally {
            journal.undoTo(mark);
        }
    }

    Reply serve(ClientPolicyProto encoded, MountedServices services) {
        int tag = encoded.getDepositService();
        if (tag != 0 && services.position(tag).isEmpty()) {
            return Reply.refused(CoreStatus.UNKNOWN_SERVICE);
        }
        try {
            policy.set(ClientPolicy.CODEC.decode(encoded.toByteString()));
            return Reply.DONE;
        } catch (MalformedStateException e) {
            return Reply.malformed(CoreReason.INVALID_CLIENT_POLICY.with());
        }
    }

    Reply edit(Ordered command, ByteString key, boolean permits) {
        if (key.size() != ClientId.BYTES) {
            return Reply.malformed(CoreReason.INVALID_KEY_SIZE.with(key.size()));
        }
        ClientId client =
                new ClientId(ByteString.copyFrom(key.asReadOnlyByteBuffer())); // A slice would keep its envelope.
        if (!permits && parties.isClaimed(client)) {
            parties.ban(client);
            if (listed.contains(client)) {
                listed.remove(client);
            }
            return Reply.DONE;
        } else if (!listed.contains(client) && (!permits || listed.size() >= LISTED_MAX)) {
            return Reply.refused(
                    CoreStatus.RECONFIGURATION_REFUSED,
                    permits
                            ? CoreReason.CLIENT_LIST_FULL.with()
                            : CoreReason.CLIENT_NOT_LISTED.with(client.abbreviated()));
        }
        if (permits) {
            listed.put(client, command.sequence());
        } else {
            listed.remove(client);
        }
        return Reply.DONE;
    }
}
