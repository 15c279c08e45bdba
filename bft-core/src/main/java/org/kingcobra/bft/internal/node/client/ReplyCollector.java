package org.kingcobra.bft.internal.node.client;

import com.google.common.collect.Sets;
import com.google.common.collect.TreeMultimap;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.kingcobra.bft.internal.request.SignedReplies.Verified;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ReplicaKey;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.status.ReplicaFault;
import org.kingcobra.bft.status.ReplicaFault.Kind;

/**
 * Gathers replicas' signed answers to one request until f+1 of them agree, and finds those that contradict. Equal
 * answers are accepted on the authentication of their links. Signatures are checked where answers differ, where a link
 * is not trusted, and in an audit.
 */
public final class ReplyCollector {
    private final Supplier<Configuration> newest;
    private Configuration configuration;
    private GroupSize size;
    private final IntPredicate trustsLink;
    private final ReceivedAnswers answers;
    private final Contradictions contradictions;
    private Optional<ReplicaAnswer> accepted = Optional.empty();
    private ByteString parsedLeaf = ByteString.EMPTY;
    private Optional<EnvelopeAnswer> parsed = Optional.empty();
    private boolean isAudited;
    private boolean isDisputed;
    private long firstBatch;

    /**
     * For answers to an envelope: equal ones agree wherever the envelope, or a copy of it, was ordered.
     *
     * @param trustsLink whether an answer on a replica's link needs no signature check, as long as all answers are equal
     */
    public ReplyCollector(
            Supplier<Configuration> newest, Function<SignedReply, Decoded<Verified>> verify, IntPredicate trustsLink) {
        this.trustsLink = trustsLink;
        this.newest = newest;
        this.configuration = newest.get();
        this.size = configuration.size();
        this.answers = new ReceivedAnswers(verify);
        this.contradictions = new Contradictions(configuration, answers);
    }

    /** Checks the signature of every answer from now on, also of late ones. */
    void audit() {
        isAudited = true;
    }

    boolean isAudited() {
        return isAudited;
    }

    /** Whether answers have differed, or one was not signed by its sender. */
    boolean isDisputed() {
        return isDisputed;
    }

    /** Whether the replica has sent any answer. */
    boolean hasHeard(int replica) {
        return answers.heard().contains(replica);
    }

    /** Whether the replica has sent an answer that still counts. */
    boolean holdsAnswerOf(int replica) {
        return answers.countSenders(answer -> answer.replica() == replica) > 0;
    }

    /** The replicas that have answered, but not with the accepted leaf or not with their signature. */
    Set<Integer> dissenters() {
        return isDisputed && accepted.isPresent()
                ? Sets.difference(
                                answers.heard(),
                                answers.senders(answer -> answer.leaf()
                                        .equals(accepted.orElseThrow().leaf())))
                        .immutableCopy()
                : Set.of();
    }

    /** Correct replicas send equal leaves, so the last one parsed is remembered. */
    Optional<EnvelopeAnswer> parse(ByteString leaf) {
        if (!leaf.equals(parsedLeaf)) {
            parsed = EnvelopeAnswer.parse(leaf);
        }
        parsedLeaf = leaf;
        return parsed;
    }

    /** The number of replicas that can answer. */
    public int replicas() {
        return size.n();
    }

    /** The size of all answers that are kept, false ones included. */
    public long bytes() {
        return answers.bytes();
    }

    /** The leaf that f+1 replicas have sent. */
    public Optional<ByteString> accepted() {
        return accepted.map(ReplicaAnswer::leaf);
    }

    /**
     * Adds an answer, and returns true if f+1 replicas now agree for the first time. An answer that only asks for a
     * resend does not count.
     */
    public boolean add(int replica, SignedReply reply) {
        follow();
        if (!configuration.votes(replica)) {
            return false;
        }
        Optional<ReplicaAnswer> added = answers.add(replica, reply);
        if (isAudited) {
            answers.verify(any -> true);
        } else if (accepted.isEmpty() && !trustsLink.test(replica)) {
            answers.verify(own -> own.replica() == replica); // The link may be trusted later, under another key.
        }
        isDisputed = isDisputed || answers.differ();
        boolean isAccepted = accepted.isEmpty()
                && added.isPresent()
                && isSupported(added.get(), size.oneCorrect())
                && parse(reply.getLeaf()).filter(EnvelopeAnswer::settlesNothing).isEmpty();
        isDisputed |= answers.hasDropped();
        if (isAccepted) {
            accepted = added;
            answers.believe(agreesWith(added.get()));
        }
        return isAccepted;
    }

    /** From now on, an answer that names an earlier batch does not count. An accepted answer stays. */
    void ignoreBefore(long sequence) {
        if (sequence > firstBatch && accepted.isEmpty()) {
            answers.forgetBefore(sequence);
        }
        firstBatch = Math.max(firstBatch, sequence);
    }

    /** The earliest batch that an answer may name. */
    long firstBatch() {
        return firstBatch;
    }

    /** The answers that were found to lack their sender's signature since the last call. */
    public List<ReplicaAnswer> takeUnsigned() {
        return answers.takeUnsigned();
    }

    /** On a newer configuration: drop the answers of keys that no longer vote, and use its f. */
    private void follow() {
        Configuration next = newest.get();
        if (next.number() != configuration.number()) {
            answers.forget(replicaId -> !next.sharesVoter(configuration, replicaId));
            configuration = next;
            size = next.size();
            contradictions.configuration = next;
        }
    }

    /** Whether this many replicas, f+1 or more, have signed the accepted answer. */
    public boolean isSupportedBy(int replicas) {
        return accepted.isPresent() && isSupported(accepted.get(), replicas);
    }

    /** The answers that equal the accepted one. */
    List<ReplicaAnswer> believed() {
        return answers.stream().filter(agreesWith(accepted.orElseThrow())).toList();
    }

    /** Whether every replica has answered. */
    public boolean hasHeardAll() {
        return answers.countSenders(any -> true) == size.n();
    }

    /** Whether all n replicas have given a final answer and no f+1 agree. */
    public boolean isHopeless() {
        if (accepted.isPresent() || !hasHeardAll()) {
            return false;
        }
        answers.verify(any -> true); // A replica that has signed badly may still answer.
        return answers.countSenders(ReplyCollector::isFinal) == size.n();
    }

    /** An answer is final unless some results did not fit into it. */
    private static boolean isFinal(ReplicaAnswer answer) {
        return EnvelopeAnswer.view(answer.leaf())
                .filter(claimed -> claimed.replies().size() < claimed.resultCount())
                .isEmpty();
    }

    /** The newly found answers that no correct replica gives. The list is empty until an answer is accepted. */
    public List<Contradictions.Found> contradictions() {
        return accepted().map(contradictions::find).orElse(List.of());
    }

    /** All disputes so far. Without an accepted answer, the first one takes its place. */
    public List<Dispute> disputes() {
        Optional<ReplicaAnswer> reference =
                isDisputed ? accepted.or(() -> answers.stream().findFirst()) : Optional.empty();
        if (reference.isEmpty()) {
            return List.of();
        }
        answers.verify(any -> true);
        List<ReplicaAnswer> agreeing =
                answers.stream().filter(agreesWith(reference.get())).toList();
        return answers.stream()
                .map(answer -> dispute(answer, reference.get().leaf(), agreeing))
                .filter(dispute -> !dispute.believed().isEmpty())
                .toList();
    }

    private Dispute dispute(ReplicaAnswer answer, ByteString leaf, List<ReplicaAnswer> agreeing) {
        if (Contradictions.contradicts(answer.leaf(), leaf)) {
            return new Dispute(answer, agreeing, true, hasHeardAll());
        }
        List<ReplicaAnswer> elsewhere = agreeing.stream()
                .filter(other -> other.sequence() == answer.sequence()
                        && !other.position().equals(answer.position()))
                .toList();
        boolean knowsMore = elsewhere.isEmpty()
                && !answer.leaf().equals(leaf)
                && EnvelopeAnswer.view(answer.leaf())
                        .orElseThrow()
                        .knowsMoreThan(EnvelopeAnswer.view(leaf).orElseThrow());
        return new Dispute(answer, knowsMore ? agreeing : elsewhere, !knowsMore, hasHeardAll());
    }

    private static Predicate<ReplicaAnswer> agreesWith(ReplicaAnswer answer) {
        return other -> other.leaf().equals(answer.leaf());
    }

    private boolean isSupported(ReplicaAnswer answer, int replicas) {
        Predicate<ReplicaAnswer> agrees = agreesWith(answer);
        if (answers.countSenders(agrees) < replicas) {
            return false;
        }
        answers.verify(agrees.and(other -> isDisputed || !trustsLink.test(other.replica())));
        return answers.countSenders(agrees) >= replicas;
    }

    /** A replica's claim about the outcome of a batch. All correct replicas make the same claim at one sequence. */
    public record Position(long sequence, ByteString chainHead, ByteString root, ByteString historyId) {}

    /**
     * Signed answers that differ. Only the group can say which side is right, because the larger one may be faulty.
     *
     * @param believed the answers on which the client has relied, or would have. Each differs from the dissent
     * @param isCertain whether one side must be false. A true answer may also have lost its result in a later batch
     */
    public record Dispute(
            ReplicaAnswer dissent, List<ReplicaAnswer> believed, boolean isCertain, boolean hasHeardAll) {}

    /** One answer of one replica. */
    public record ReplicaAnswer(int replica, SignedReply reply, Position position, boolean verified) {
        public ByteString leaf() {
            return reply.getLeaf();
        }

        public long sequence() {
            return position.sequence;
        }
    }

    /**
     * Finds the answers to one request that no correct replica gives. If f+1 replicas sign a claim about a batch, those
     * that differ are suspected. It takes a quorum to prove them faulty, because f+1 faulty replicas may collude.
     *
     * <p>A correct replica may leave a batch out, if it has fetched a state or its answer was lost. Its answer in
     * another batch may differ in whether a result fitted, has expired or was forgotten. The result itself never
     * differs.
     */
    public static final class Contradictions {
        /** One answer that others refute. */
        public record Found(Kind kind, ReplicaKey accused, ReplicaAnswer refuted, List<SignedReply> others) {
            public ReplicaFault fault(OperationId operation) {
                List<ByteString> contradictedBy =
                        others.stream().map(SignedReply::toByteString).toList();
                return new ReplicaFault(
                        kind, accused, Optional.of(operation), refuted.reply().toByteString(), contradictedBy);
            }
        }

        private Configuration configuration;
        private final ReceivedAnswers answers;
        private final TreeMultimap<Kind, Integer> reported = TreeMultimap.create();

        Contradictions(Configuration configuration, ReceivedAnswers answers) {
            this.configuration = configuration;
            this.answers = answers;
        }

        /** The contradictions that were not found before. Each replica is reported once for each kind. */
        List<Found> find(ByteString accepted) {
            List<Found> found = new ArrayList<>();
            if (answers.areAtOnePosition()) {
                return found; // No signature needs a check if all replicas agree.
            }
            List<Position> truths = answers.stream().map(ReplicaAnswer::sequence).distinct().toList().stream()
                    .flatMap(sequence -> attested(sequence).stream())
                    .toList();
            for (Position truth : truths) {
                boolean isProved = senders(truth).size() >= configuration.size().quorum();
                found.addAll(refuted(isProved ? Kind.CONTRADICTS_ITS_BATCH : Kind.DISPUTED, truth, accepted));
            }
            truths.forEach(truth -> found.addAll(refuted(Kind.LEFT_OUT_A_BATCH, truth, accepted)));
            return found;
        }

        /** The positions that f+1 replicas have signed for a batch. There are several only if more are faulty. */
        private List<Position> attested(long sequence) {
            if (answers.countSenders(answer -> answer.sequence() == sequence)
                    < configuration.size().oneCorrect()) {
                return List.of();
            }
            answers.verify(answer -> answer.sequence() == sequence);
            return answers.stream()
                    .map(ReplicaAnswer::position)
                    .filter(position -> position.sequence() == sequence)
                    .distinct()
                    .filter(position ->
                            senders(position).size() >= configuration.size().oneCorrect())
                    .toList();
        }

        private List<Found> refuted(Kind kind, Position truth, ByteString accepted) {
            List<SignedReply> others = answers.stream()
                    .filter(answer -> answer.position().equals(truth))
                    .map(ReplicaAnswer::reply)
                    .toList();
            answers.verify(answer -> isRefuted(kind, answer, truth, accepted));
            return answers.stream()
                    .filter(answer -> isRefuted(kind, answer, truth, accepted))
                    .filter(answer -> reported.put(kind, answer.replica()))
                    .map(answer -> new Found(
                            kind, configuration.replicaKey(answer.replica()).orElseThrow(), answer, others))
                    .toList();
        }

        private boolean isRefuted(Kind kind, ReplicaAnswer answer, Position truth, ByteString accepted) {
            if (!answer.position().historyId().equals(truth.historyId())) {
                return false; // Two histories may differ.
            }
            return kind != Kind.LEFT_OUT_A_BATCH
                    ? answer.sequence() == truth.sequence()
                            && !answer.position().equals(truth)
                    : leavesOut(answer, truth)
                            && (contradicts(answer.leaf(), accepted) || contradictsSigners(answer, truth));
        }

        /** The accepted answer may be the false one. Its signers are then suspected like those that dispute it. */
        private boolean contradictsSigners(ReplicaAnswer answer, Position truth) {
            return answers.stream()
                    .anyMatch(other -> other.position().equals(truth) && contradicts(answer.leaf(), other.leaf()));
        }

        /** Malformed answers contradict each other whenever their bytes differ. */
        private static boolean contradicts(ByteString claimed, ByteString accepted) {
            if (claimed.equals(accepted)) {
                return false;
            }
            Optional<EnvelopeAnswer> truth = EnvelopeAnswer.view(accepted);
            Optional<EnvelopeAnswer> answer = EnvelopeAnswer.view(claimed);
            boolean areAnswers = truth.isPresent() && answer.isPresent();
            return !areAnswers || answer.get().contradicts(truth.get());
        }

        /**
         * Whether the answer's sender reports a later batch but not the true one, or an earlier batch that f+1 senders
         * of the true one did not report.
         */
        private boolean leavesOut(ReplicaAnswer answer, Position truth) {
            if (answer.sequence() > truth.sequence()) {
                return !answers.senders(other -> other.sequence() == truth.sequence())
                        .contains(answer.replica());
            }
            Set<Integer> silent = senders(truth);
            silent.removeAll(answers.senders(other -> other.sequence() == answer.sequence()));
            return answer.sequence() < truth.sequence()
                    && silent.size() >= configuration.size().oneCorrect();
        }

        private Set<Integer> senders(Position position) {
            return answers.senders(answer -> answer.position().equals(position));
        }
    }
}
