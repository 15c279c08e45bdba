package org.kingcobra.bft.authority;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.util.wire.CoreCommandProto;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.internal.wire.ClientPolicyProto;
import org.kingcobra.bft.internal.wire.FreeStorageProto;
import org.kingcobra.bft.internal.wire.LiftProto;
import org.kingcobra.bft.internal.wire.ReconfigureProto;
import org.kingcobra.bft.internal.wire.UpgradeProto;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.ClientPolicy;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;

/** The payloads of a group's authority, for service {@link #TAG}. {@code GroupAuthority} submits and explains them. */
public final class AuthorityCommands {
    /** The tag of the commands that the library executes itself. */
    public static final int TAG = 0;

    /** The longest reason for lifting a conviction, in UTF-8. */
    public static final int REASON_BYTES_MAX = 512;

    private AuthorityCommands() {}

    /** A command that takes effect when enough keys of the authority have sent it for the same configuration. */
    public static final class Command {
        private final AuthorityCommandProto encoded;

        private Command(AuthorityCommandProto.Builder encoded) {
            this.encoded = encoded.build();
        }

        /**
         * The command of a proposal.
         *
         * @throws IllegalArgumentException if the bytes are no command
         */
        public static Command decode(ByteString bytes) {
            try {
                return new Command(AuthorityCommandProto.parseFrom(bytes).toBuilder());
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalArgumentException("expected a command of the authority", e);
            }
        }

        /** The approval of an open proposal. The group refuses it unless that proposal holds this very command. */
        public Command approving(long proposal) {
            return new Command(encoded.toBuilder().setProposal(proposal));
        }

        /** The same change, of a replica that this party runs. */
        public Command runBy(String party) {
            return new Command(encoded.toBuilder()
                    .setReconfigure(encoded.getReconfigure().toBuilder().setParty(party)));
        }

        /**
         * The same {@linkplain #changeParties change of the parties}, which declares that this party's present key is lost or stolen. It
         * needs no approval by that key. It is a different command, so the approvals of a planned rotation do not count for it.
         */
        public Command replacingLostKeyOf(String party) {
            return new Command(encoded.toBuilder().setLostKeyOf(party));
        }

        /** The same {@linkplain #changeParties change of the parties}, which declares that a former party of this name returns. */
        public Command readmitting(String party) {
            return new Command(encoded.toBuilder().setReturning(party));
        }

        /** The same command under an id that the key holders have chosen. At most one command ever runs under an id. */
        public Command withId(String id) {
            return new Command(encoded.toBuilder().setId(id));
        }

        /** The id of the decision; empty if it has none. */
        public String id() {
            return encoded.getId();
        }

        /** The {@code NamedRequest} for a service, if this command holds one. */
        public Optional<ByteString> request() {
            return encoded.hasRequest() ? Optional.of(encoded.getRequest()) : Optional.empty();
        }

        /** Whether the command hands the group over to other keys than this one. */
        public boolean dismisses(ClientId key) {
            return encoded.hasAuthority()
                    && !encoded.getAuthority().getKeysList().contains(key.key());
        }

        /** Whether the command admits a party to a group of parties, or gives one of them another key. */
        public boolean addsPartyKey() {
            return encoded.getReplaced().getPartiesCount() > 0
                    && !encoded.getReplaced()
                            .getKeysList()
                            .containsAll(encoded.getAuthority().getKeysList());
        }

        /**
         * Whether the command needs the approval of this party, regardless of the threshold. Only a party itself knows that a new key or
         * replica is its own. The exception is a command that {@linkplain #replacingLostKeyOf replaces its lost key}.
         *
         * @param key the party's present key
         */
        public boolean needsApprovalOf(String party, ClientId key) {
            boolean replacesKey = encoded.getAuthority().getPartiesList().contains(party) && dismisses(key);
            return replacesKey ? !encoded.getLostKeyOf().equals(party) : addsReplicaOf(party);
        }

        /** Whether the command adds a replica in this party's name. Fields that execution ignores do not count. */
        private boolean addsReplicaOf(String party) {
            return (encoded.hasAuthority() ? encoded.getReplicasList().stream() : Stream.of(encoded.getReconfigure()))
                    .anyMatch(change -> switch (change.getKind()) {
                        case ADD, ADD_STANDBY, ADD_SUCCESSOR ->
                            change.getParty().equals(party);
                        default -> false;
                    });
        }

        /** The command in words, with all that it would change. */
        @Override
        public String toString() {
            return CommandText.of(encoded);
        }

        /** The payload. The group refuses it unless its newest configuration has this number. */
        public ByteString in(long configuration) {
            return CoreCommandProto.newBuilder()
                    .setAuthority(encoded.toBuilder().setConfiguration(configuration))
                    .build()
                    .toByteString();
        }
    }

    /** Adds a learner under a free id. The address is {@code host:port}. */
    public static Command add(int replicaId, ClientId key, String address) {
        return encode(of(ReconfigureProto.Kind.ADD, replicaId).setKey(key.key()).setAddress(address));
    }

    /** Adds a standby under a free id. The address is {@code host:port}. */
    public static Command addStandby(int replicaId, ClientId key, String address) {
        return encode(of(ReconfigureProto.Kind.ADD_STANDBY, replicaId)
                .setKey(key.key())
                .setAddress(address));
    }

    /** Lifts the conviction of a key, and records the reason. */
    public static Command lift(ClientId key, String reason) {
        return new Command(AuthorityCommandProto.newBuilder()
                .setLift(LiftProto.newBuilder().setKey(key.key()).setReason(reason)));
    }

    /** Erases the data that services have removed or overwritten. */
    public static Command erase() {
        return new Command(AuthorityCommandProto.newBuilder().setErase(true));
    }

    /** Asks whether an erasure is under way, as a command or as a read. */
    public static ByteString erasure() {
        return CoreCommandProto.newBuilder().setErasure(true).build().toByteString();
    }

    /** Lets standbys replace f further convicted voters. */
    public static Command resume() {
        return new Command(AuthorityCommandProto.newBuilder().setResume(true));
    }

    /** Adds a learner under a free id. It takes a voter's vote when it has caught up, and that voter leaves. */
    public static Command addSuccessor(int replicaId, int voter, ClientId key, String address) {
        return encode(of(ReconfigureProto.Kind.ADD_SUCCESSOR, replicaId)
                .setPredecessor(voter)
                .setKey(key.key())
                .setAddress(address));
    }

    /** Changes a replica's {@code host:port}. */
    public static Command move(int replicaId, String address) {
        return encode(of(ReconfigureProto.Kind.MOVE, replicaId).setAddress(address));
    }

    /** Removes a replica. It is refused if the group would tolerate fewer faults, unless {@code mayLowerF} is set. */
    public static Command remove(int replicaId, boolean mayLowerF) {
        return encode(of(ReconfigureProto.Kind.REMOVE, replicaId).setMayLowerF(mayLowerF));
    }

    /**
     * Changes the parties, and with them some replicas. The group refuses it unless its authority is the present one.
     *
     * @param replicas from {@link #add}, {@link #addStandby}, {@link #addSuccessor} and {@link #remove}; at most one concerns a voter
     */
    public static Command changeParties(Authority present, Authority next, List<Command> replicas) {
        return new Command(AuthorityCommandProto.newBuilder()
                .setReplaced(present.encode())
                .setAuthority(next.encode())
                .addAllReplicas(replicas.stream()
                        .map(change -> change.encoded.getReconfigure())
                        .toList()));
    }

    /** Hands a group of one owner over to another authority. */
    public static Command transferTo(Authority next) {
        return new Command(AuthorityCommandProto.newBuilder().setAuthority(next.encode()));
    }

    /** Takes back the sender's open approvals. It needs no other key. */
    public static Command retract() {
        return new Command(AuthorityCommandProto.newBuilder().setRetract(true));
    }

    /** Sets the client policy. */
    public static Command serve(ClientPolicy policy) {
        return new Command(AuthorityCommandProto.newBuilder()
                .setClientPolicy(ClientPolicyProto.newBuilder().setRestricted(policy == ClientPolicy.LISTED)));
    }

    /** Removes the entries of a map that are charged to a party that has left. */
    public static Command freeStorage(String party, String service, String map) {
        return new Command(AuthorityCommandProto.newBuilder()
                .setFreeStorage(FreeStorageProto.newBuilder()
                        .setParty(party)
                        .setService(service)
                        .setMap(map)));
    }

    /** Stops serving a party's clients. Its replica and its own key keep their votes. */
    public static Command suspend(String party) {
        return new Command(AuthorityCommandProto.newBuilder().setSuspend(party));
    }

    /** Serves a suspended party's clients again. */
    public static Command liftSuspension(String party) {
        return new Command(AuthorityCommandProto.newBuilder().setLiftSuspension(party));
    }

    /** Asks what each party uses, as a command or as a read. Only a party's own key may. */
    public static ByteString partyUsage() {
        return CoreCommandProto.newBuilder().setPartyUsage(true).build().toByteString();
    }

    /** Orders a service to switch to a version that a quorum has announced. */
    public static Command upgrade(int tag, int version) {
        return new Command(AuthorityCommandProto.newBuilder()
                .setUpgrade(UpgradeProto.newBuilder().setTag(tag).setVersion(version)));
    }

    /** Runs a {@code NamedRequest} as the client {@link ClientId#AUTHORITY}. */
    public static Command request(ByteString payload) {
        return new Command(AuthorityCommandProto.newBuilder().setRequest(payload));
    }

    /** Asks for the next open proposals, as a command or as a read. Only a key of the authority may. */
    public static ByteString proposalsAfter(long number) {
        return CoreCommandProto.newBuilder().setProposalsAfter(number).build().toByteString();
    }

    /** Asks for the active {@link Configuration}. Any client may. */
    public static ByteString membershipStatus() {
        return CoreCommandProto.newBuilder().setMembershipStatus(true).build().toByteString();
    }

    /** Asks for the group's {@code FaultRecord}, as a command or as a read. Any client may. */
    public static ByteString faultRecord() {
        return CoreCommandProto.newBuilder().setFaultRecord(true).build().toByteString();
    }

    /** Asks for the replicas that clients have reported, as a command or as a read. Any client may. */
    public static ByteString reportedReplicas() {
        return CoreCommandProto.newBuilder().setReportedReplicas(true).build().toByteString();
    }

    /** Asks for the evidence of a conviction, as a command or as a read. Any client may. */
    public static ByteString evidenceOf(long conviction) {
        return CoreCommandProto.newBuilder().setEvidenceOf(conviction).build().toByteString();
    }

    /** Asks for {@link ConfigurationChain#linksAfter}. Any client may. */
    public static ByteString linksAfter(long number) {
        return CoreCommandProto.newBuilder().setLinksAfter(number).build().toByteString();
    }

    private static ReconfigureProto.Builder of(ReconfigureProto.Kind kind, int replicaId) {
        return ReconfigureProto.newBuilder().setKind(kind).setReplica(replicaId);
    }

    private static Command encode(ReconfigureProto.Builder change) {
        return new Command(AuthorityCommandProto.newBuilder().setReconfigure(change));
    }
}
