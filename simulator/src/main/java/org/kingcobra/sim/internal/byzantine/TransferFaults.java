package org.kingcobra.sim.internal.byzantine;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.ReadMark;
import org.kingcobra.bft.internal.message.ReadResponse;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.StateImage;
import org.kingcobra.bft.internal.storage.transfer.Manifest;
import org.kingcobra.bft.internal.storage.transfer.Snapshot;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.internal.storage.wire.StateSummary;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.internal.byzantine.BatchSubstitution.Forgery;
import org.kingcobra.sim.internal.byzantine.BehaviorContext.Recent;
import org.kingcobra.sim.internal.byzantine.MessageFaults.Mutator;
import org.kingcobra.sim.internal.kernel.ReplicaSet;

/** A faulty replica misleads a lagging peer, or misreports its own progress. */
final class TransferFaults {
    private TransferFaults() {}

    /** Sends a lagging replica states, decisions and batches that do not match their certificates. */
    static final class FalseState implements Misbehavior {
        /** The checkpoint that it claims to have. */
        private enum Named {
            /** The true one, so that others ask for its state. */
            NEWEST,
            ANY_THAT_WAS,
            NONE_THAT_WAS
        }

        private final BehaviorContext context;
        private final MessageMutation small;
        private final Recent<Certificate> checkpoints = new Recent<>(8);
        /** A replica that asks again gets the same claim. */
        private final Named named;

        FalseState(BehaviorContext context) {
            this.context = context;
            this.small = MessageMutation.small(context.random);
            this.named = context.random.pick(Named.class);
        }

        @Override
        public List<Message> instead(int to, Message honest) {
            if (honest instanceof Message.StableCheckpoint stable) {
                checkpoints.add(stable.certificate());
                return List.of(Mutator.mutated(small, honest).orElse(honest));
            }
            if (honest instanceof Message.Decided decided) {
                return falseDecision(decided);
            }
            if (honest instanceof Message.FoundBatch found) {
                return List.of(new Message.FoundBatch(found.sequence(), falseBatch(found.batch())));
            }
            return List.of(honest);
        }

        @Override
        public List<TransferMessage> insteadOfTransfer(int to, TransferMessage honest) {
            if (honest instanceof TransferMessage.NewestCheckpoint newest) {
                newest.certificate().ifPresent(checkpoints::add);
                return List.of(named == Named.NEWEST ? newest : other());
            }
            if (honest instanceof TransferMessage.FoundManifest found) {
                return List.of(new TransferMessage.FoundManifest(found.sequence(), falseManifest(found.manifest())));
            }
            if (honest instanceof TransferMessage.FoundChunk found && context.onceIn(4)) {
                return List.of(new TransferMessage.Gone(found.sequence()));
            }
            if (honest instanceof TransferMessage.FoundChunk found && context.onceIn(2)) {
                return List.of(
                        new TransferMessage.FoundChunk(found.sequence(), found.index(), falseBytes(found.bytes())));
            }
            return List.of(honest);
        }

        private TransferMessage other() {
            Optional<Certificate> known = checkpoints.any(context.random);
            return new TransferMessage.NewestCheckpoint(
                    named == Named.NONE_THAT_WAS ? known.map(this::thatNeverWas) : known);
        }

        /** A certificate for a future checkpoint, with the signatures of a real one. */
        private Certificate thatNeverWas(Certificate checkpoint) {
            Slot slot = checkpoint.slot();
            long sequence = slot.sequence()
                    + (1 + context.random.below(4))
                            * (long) context.environment.settings().checkpointInterval();
            return new Certificate(
                    checkpoint.kind(),
                    new Slot(slot.membership(), slot.regency(), sequence),
                    checkpoint.digest(),
                    checkpoint.signatures());
        }

        private Manifest falseManifest(Manifest honest) {
            List<Digest> digests = new ArrayList<>(honest.digests());
            int pages = honest.pages();
            if (digests.isEmpty() || context.onceIn(4)) {
                digests.add(Digest.ZERO);
                pages++;
            } else if (context.onceIn(3) && digests.size() > 1) {
                digests.remove(context.random.below(digests.size()));
            } else if (context.onceIn(2)) {
                digests.set(context.random.below(digests.size()), Digest.ZERO);
            }
            return new Manifest(honest.summary(), pages, digests);
        }

        private ByteString falseBytes(ByteString honest) {
            if (honest.isEmpty() || context.onceIn(4)) {
                return honest.concat(ByteString.copyFromUtf8("more"));
            }
            byte[] changed = honest.toByteArray();
            changed[context.random.below(changed.length)] ^= 1;
            return ByteString.copyFrom(changed);
        }

        /** Sometimes answers a STATUS with an old checkpoint. */
        @Override
        public void heard(int from, Message message) {
            if (message instanceof Message.Status && context.onceIn(2)) {
                checkpoints
                        .any(context.random)
                        .ifPresent(old -> context.environment.send(from, new Message.StableCheckpoint(old)));
            }
        }

        private List<Message> falseDecision(Message.Decided honest) {
            Certificate certificate = honest.certificate();
            return switch (context.random.below(3)) {
                case 0 -> List.of(new Message.Decided(certificate, falseBatch(honest.batch())));
                case 1 -> {
                    Batch other = falseBatch(honest.batch());
                    yield List.of(new Message.Decided(
                            new Certificate(
                                    certificate.kind(), certificate.slot(), other.digest(), certificate.signatures()),
                            other));
                }
                default -> Mutator.mutated(small, honest).stream().toList();
            };
        }

        private Batch falseBatch(Batch batch) {
            List<ByteString> envelopes = new ArrayList<>(batch.envelopes());
            if (envelopes.isEmpty() || context.onceIn(2)) {
                context.envelopes.any(context.random).ifPresent(envelopes::add);
            } else {
                envelopes.set(0, Forgery.of(envelopes.get(0), context));
            }
            return Batch.of(envelopes);
        }
    }

    /** Serves an invented state. The state is complete and consistent, but no quorum has signed it. */
    static final class InventedState implements Misbehavior {
        private static final int CHUNK_BYTES = 256;
        private static final int INVENTED_MAX = 8;

        /** The contents of the certificate that it shows. */
        private enum Shown {
            AS_SIGNED,
            OTHER_DIGEST,
            HIGHER_SEQUENCE
        }

        private final BehaviorContext context;
        private final Shown shown;
        private final TreeMap<Long, Snapshot> invented = new TreeMap<>();

        InventedState(BehaviorContext context) {
            this.context = context;
            this.shown = context.random.pick(List.of(Shown.values()));
        }

        @Override
        public List<TransferMessage> insteadOfTransfer(int to, TransferMessage honest) {
            if (honest instanceof TransferMessage.NewestCheckpoint newest) {
                Optional<Certificate> claimed = newest.certificate().flatMap(this::claim);
                return List.of(new TransferMessage.NewestCheckpoint(claimed.or(newest::certificate)));
            }
            boolean hasAnswered = about(honest)
                    .filter(invented::containsKey)
                    .isPresent(); // The request was answered when it arrived.
            return hasAnswered ? List.of() : List.of(honest);
        }

        private static Optional<Long> about(TransferMessage answer) {
            if (answer instanceof TransferMessage.FoundManifest manifest) {
                return Optional.of(manifest.sequence());
            }
            if (answer instanceof TransferMessage.Gone gone) {
                return Optional.of(gone.sequence());
            }
            return answer instanceof TransferMessage.FoundChunk chunk
                    ? Optional.of(chunk.sequence())
                    : Optional.empty();
        }

        @Override
        public void heard(int from, TransferMessage message) {
            if (message instanceof TransferMessage.AskManifest asked) {
                find(asked.sequence())
                        .ifPresent(state ->
                                answer(from, new TransferMessage.FoundManifest(asked.sequence(), state.manifest())));
            } else if (message instanceof TransferMessage.AskChunk asked) {
                find(asked.sequence())
                        .flatMap(state -> state.chunk(asked.index()))
                        .ifPresent(bytes ->
                                answer(from, new TransferMessage.FoundChunk(asked.sequence(), asked.index(), bytes)));
            }
        }

        private Optional<Snapshot> find(long sequence) {
            return Optional.ofNullable(invented.get(sequence));
        }

        private void answer(int to, TransferMessage answer) {
            context.environment.send(to, answer);
        }

        /** The certificate of the invented state, which is the same for all peers. */
        private Optional<Certificate> claim(Certificate signed) {
            long ahead = shown == Shown.HIGHER_SEQUENCE
                    ? context.environment.settings().checkpointInterval()
                    : 0;
            long sequence = signed.sequence() + ahead;
            if (!invented.containsKey(sequence)) {
                context.environment
                        .state()
                        .flatMap(state -> invent(state, signed, sequence))
                        .ifPresent(this::keep);
            }
            return find(sequence).map(Snapshot::checkpoint);
        }

        private void keep(Snapshot state) {
            invented.put(state.sequence(), state);
            if (invented.size() > INVENTED_MAX) {
                invented.pollFirstEntry();
            }
        }

        private Optional<Snapshot> invent(StateImage state, Certificate signed, long sequence) {
            try {
                ByteString summary = StateSummary.parseFrom(state.summary()).toBuilder()
                        .setSequence(sequence)
                        .setChainHead(Digest.hasher().add(sequence).digest().bytes())
                        .build()
                        .toByteString();
                StateImage other = new StateImage(summary, state.pages());
                List<Page> index = Snapshot.index(other.pages(), CHUNK_BYTES);
                Slot slot = signed.slot();
                Digest digest = shown == Shown.AS_SIGNED
                        ? signed.digest()
                        : Snapshot.manifest(other, index).digest();
                Certificate certificate = new Certificate(
                        signed.kind(),
                        new Slot(slot.membership(), slot.regency(), sequence),
                        digest,
                        signed.signatures());
                return Optional.of(new Snapshot(certificate, other, index));
            } catch (InvalidProtocolBufferException e) {
                return Optional.empty();
            }
        }
    }

    /**
     * Claims to be far behind or far ahead, and asks for help that it does not need. It withholds its ACCEPTs from some
     * peers, so that they really lag.
     */
    static final class Staleness implements Misbehavior {
        private static final long FAR = 1L << 40;

        private final BehaviorContext context;
        private final ReplicaSet late;
        private final Map<ByteString, ReadResponse> reads = new HashMap<>(); // never iterated

        Staleness(BehaviorContext context) {
            this.context = context;
            this.late = context.somePeers();
        }

        @Override
        public List<Message> instead(int to, Message honest) {
            boolean decides =
                    honest instanceof Message.VoteMessage cast && cast.vote().kind() == SignedKind.ACCEPT;
            if (decides && late.has(to)) {
                return List.of();
            }
            return honest instanceof Message.Status status
                    ? List.of(context.onceIn(2) ? old(status) : ahead(status))
                    : List.of(honest);
        }

        private static Message old(Message.Status honest) {
            return new Message.Status(honest.membership(), 0, false, 0, 0, 0);
        }

        private static Message ahead(Message.Status honest) {
            return new Message.Status(honest.membership(), FAR, true, FAR, FAR, FAR);
        }

        /** Repeats the first response to this query or to a request for the mark, with its old mark or with a far higher executed sequence. */
        @Override
        public Optional<ReadResponse> insteadOfRead(ByteString query, ReadResponse honest) {
            if (!query.isEmpty() && honest.result().isEmpty() && !reads.containsKey(query)) {
                return Optional.of(honest);
            }
            ReadResponse old = reads.computeIfAbsent(query, _ -> honest);
            long executed = context.onceIn(2) ? FAR : old.mark().executed();
            ReadMark mark = new ReadMark(honest.mark().membership(), old.mark().accepted(), executed);
            return Optional.of(new ReadResponse(mark, old.result(), old.isFinal()));
        }

        @Override
        public void takeInitiative() {
            Message.Status beginner =
                    new Message.Status(context.environment.membership().id(), 0, false, 0, 0, 0);
            context.environment.send(context.anyPeer(), beginner);
            context.environment.send(context.anyPeer(), new TransferMessage.AskManifest(0));
            context.environment.send(context.anyPeer(), new TransferMessage.AskChunk(FAR, -1));
        }
    }
}
