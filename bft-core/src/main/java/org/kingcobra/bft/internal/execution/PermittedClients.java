package org.kingcobra.bft.internal.execution;

import static org.kingcobra.bft.model.Invariants.stopUnlessCommon;

import com.google.protobuf.ByteString;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.internal.wire.ClientPolicyProto;
import org.kingcobra.bft.membership.ClientPolicy;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;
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

    /** No party can have this name, so none can permit such a key again. */
    private static final PartyClient BANNED = new PartyClient("the group", /* isPermitted= */ false);

    private static final long DEPOSIT_STEPS_MAX = 1 << 13;

    private final Configurations configurations;
    private final Journal journal;
    private final ReplicatedCell<ClientPolicy> policy;

    /** The sequence of each key's permit. */
    private final ReplicatedMap<ClientId, Long> listed;

    private final ReplicatedMap<ClientId, PartyClient> ofParties;
    private final ReplicatedMap<String, Long> keysByParty;
    private final int keysPerPartyMax;

    /** A revoked key stays with its party. Otherwise another party could bring a stolen key back. */
    private record PartyClient(String party, boolean isPermitted) {}

    PermittedClients(StateSpace space, Configurations configurations, ExecutionLimits rules) {
        this.ofParties = space.map("clients-of-parties", Codec.CLIENT, RecordCodec.of(PartyClient.class));
        this.keysByParty = space.map("keys-by-party", Codec.STRING, Codec.LONG);
        this.keysPerPartyMax = rules.keysPerPartyMax();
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
        old.ofParties.view().forEach(ofParties::put);
        old.keysByParty.view().forEach(keysByParty::put);
    }

    /** Call this between commands only, because it restarts the work meter. */
    boolean permits(ClientId client, MountedServices services, ServiceFailure.Log failures) {
        return !policy.get().restricted()
                || listed.contains(client)
                || partyOf(client).isPresent()
                || configurations.chain().newest().isAuthorityKey(client)
                || configurations.chain().newest().replicaIdOf(client) >= 0
                || hasDeposit(client, services, failures);
    }

    /** The party that holds a key, or has permitted it. The clients of a party that has left belong to none. */
    Optional<String> partyOf(ClientId key) {
        Map<ClientId, String> parties = configurations.chain().newest().parties();
        return parties.isEmpty()
                ? Optional.empty()
                : Optional.ofNullable(parties.get(key))
                        .or(() -> ofParties
                                .get(key)
                                .filter(PartyClient::isPermitted)
                                .map(PartyClient::party)
                                .filter(parties::containsValue));
    }

    Requester requester(ClientId key) {
        return Requester.of(key, partyOf(key));
    }

    /** On a party's permit, or its revocation of its own client: apply it at once. Empty if the command needs approvals. */
    Optional<Reply> editOwn(ClientId sender, AuthorityCommandProto command) {
        String party = configurations.chain().newest().parties().get(sender);
        ByteString key = command.hasPermit() ? command.getPermit() : command.getRevoke();
        if (party == null || key.size() != ClientId.BYTES) {
            return Optional.empty();
        }
        ClientId client = new ClientId(ByteString.copyFrom(key.asReadOnlyByteBuffer()));
        if (ofParties.get(client).filter(known -> known.party().equals(party)).isPresent()) {
            ofParties.put(client, new PartyClient(party, command.hasPermit()));
            return Optional.of(Reply.DONE);
        }
        return command.hasPermit() ? Optional.of(admit(client, party)) : Optional.empty();
    }

    private Reply admit(ClientId client, String party) {
        long keys = keysByParty.getOrDefault(party, 0L);
        if (ofParties.contains(client)
                || listed.contains(client)
                || client.equals(ClientId.AUTHORITY)
                || configurations.hasUsed(client)) {
            return Reply.refused(
                    CoreStatus.RECONFIGURATION_REFUSED,
                    "the key belongs to "
                            + ofParties.getOrDefault(client, BANNED).party()
                            + ": generate a new one");
        } else if (keys >= keysPerPartyMax) {
            return Reply.refused(
                    CoreStatus.RECONFIGURATION_REFUSED,
                    party + " has used its quota of " + keysPerPartyMax + " client keys, revoked ones included");
        }
        keysByParty.put(party, keys + 1);
        ofParties.put(client, new PartyClient(party, /* isPermitted= */ true));
        return Reply.DONE;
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
            return Reply.malformed("expected a client policy");
        }
    }

    Reply edit(Ordered command, ByteString key, boolean permits) {
        if (key.size() != ClientId.BYTES) {
            return Reply.malformed("expected a public key of 32 bytes, got " + key.size());
        }
        ClientId client =
                new ClientId(ByteString.copyFrom(key.asReadOnlyByteBuffer())); // A slice would keep its envelope.
        if (!permits && ofParties.contains(client)) {
            ofParties.put(client, BANNED);
            if (listed.contains(client)) {
                listed.remove(client);
            }
            return Reply.DONE;
        } else if (!listed.contains(client) && (!permits || listed.size() >= LISTED_MAX)) {
            return Reply.refused(
                    CoreStatus.RECONFIGURATION_REFUSED,
                    permits ? "the list is full: revoke a client first" : client + " is not on the list");
        }
        if (permits) {
            listed.put(client, command.sequence());
        } else {
            listed.remove(client);
        }
        return Reply.DONE;
    }
}
