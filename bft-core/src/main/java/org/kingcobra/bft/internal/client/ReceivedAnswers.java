package org.kingcobra.bft.internal.client;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.client.ReplyCollector.Position;
import org.kingcobra.bft.internal.client.ReplyCollector.ReplicaAnswer;
import org.kingcobra.bft.internal.execution.SignedReplies;
import org.kingcobra.bft.internal.execution.SignedReplies.Verified;
import org.kingcobra.bft.internal.util.Wire;
import org.kingcobra.bft.internal.wire.Attestation;
import org.kingcobra.bft.internal.wire.SignedReply;
import org.kingcobra.bft.model.Decoded;

/** What each replica told in answer to one question, in the order in which it told it. Signatures are checked when asked for. */
public final class ReceivedAnswers {
    /**
     * Different answers that are kept of one replica: a correct one gives one a time that its envelope is ordered, and the last one for
     * good.
     */
    public static final int ANSWERS_PER_REPLICA_MAX = 8;

    private final Function<SignedReply, Decoded<Verified>> verify;
    private final Map<Integer, List<ReplicaAnswer>> byReplica = new TreeMap<>();
    private boolean hasDropped;

    ReceivedAnswers(Function<SignedReply, Decoded<Verified>> verify) {
        this.verify = verify;
    }

    /**
     * The answer, if the replica has not told it before. The same under another signature is another answer: one of them may be damaged,
     * or be signed badly to hide the other. A replica that sends too many loses its oldest.
     */
    Optional<ReplicaAnswer> add(int replica, SignedReply reply) {
        List<ReplicaAnswer> own = byReplica.computeIfAbsent(replica, unused -> new ArrayList<>());
        Optional<ReplicaAnswer> answer = read(replica, reply)
                .filter(news -> !holds(own, told -> told.reply().equals(news.reply())));
        if (answer.isPresent() && own.size() == ANSWERS_PER_REPLICA_MAX) {
            own.remove(0);
        }
        answer.ifPresent(own::add);
        return answer;
    }

    private static Optional<ReplicaAnswer> read(int replica, SignedReply reply) {
        try {
            Attestation told =
                    Attestation.parseFrom(Wire.bounded(Attestation.getDefaultInstance(), reply.getAttestation()));
            Position position =
                    new Position(told.getSequence(), told.getChainHead(), told.getRoot(), told.getHistory());
            return Optional.of(new ReplicaAnswer(replica, reply, position, false));
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty(); // not an answer at all
        }
    }

    void forget(Predicate<Integer> seats) {
        byReplica.keySet().removeIf(seats);
    }

    Stream<ReplicaAnswer> stream() {
        return byReplica.values().stream().flatMap(List::stream);
    }

    long bytes() {
        long bytes = 0;
        for (List<ReplicaAnswer> own : byReplica.values()) {
            for (ReplicaAnswer answer : own) {
                bytes += answer.reply().getSerializedSize();
            }
        }
        return bytes;
    }

    /** The replicas that told such an answer. */
    Set<Integer> senders(Predicate<ReplicaAnswer> which) {
        return stream().filter(which).map(ReplicaAnswer::replica).collect(Collectors.toSet());
    }

    /** How many replicas told such an answer. */
    int countSenders(Predicate<ReplicaAnswer> which) {
        int count = 0;
        for (List<ReplicaAnswer> own : byReplica.values()) {
            count += holds(own, which) ? 1 : 0;
        }
        return count;
    }

    private static boolean holds(List<ReplicaAnswer> own, Predicate<ReplicaAnswer> which) {
        for (ReplicaAnswer answer : own) {
            if (which.test(answer)) {
                return true;
            }
        }
        return false;
    }

    /** Whether all answers that name a batch name the same one, and agree on it. */
    boolean areAtOnePosition() {
        Position common = null;
        for (List<ReplicaAnswer> own : byReplica.values()) {
            for (ReplicaAnswer answer : own) {
                if (answer.sequence() != SignedReplies.NO_BATCH) {
                    if (common != null && !common.equals(answer.position())) {
                        return false;
                    }
                    common = answer.position();
                }
            }
        }
        return true;
    }

    /** Whether two answers differ in their leaf, or in what they say of a batch. */
    boolean differ() {
        ByteString common = null;
        for (List<ReplicaAnswer> own : byReplica.values()) {
            for (ReplicaAnswer answer : own) {
                if (common != null && !common.equals(answer.leaf())) {
                    return true;
                }
                common = answer.leaf();
            }
        }
        return !areAtOnePosition();
    }

    /** Whether an answer was dropped for its signature. */
    boolean hasDropped() {
        return hasDropped;
    }

    /** The replicas that have sent anything, also those whose answers were dropped. */
    Set<Integer> heard() {
        return Collections.unmodifiableSet(byReplica.keySet());
    }

    /** Checks the signatures that were not checked before; what is not signed by its replica was never said. */
    void verify(Predicate<ReplicaAnswer> which) {
        for (List<ReplicaAnswer> own : byReplica.values()) {
            own.replaceAll(answer -> answer.verified() || !which.test(answer) || !isSigned(answer)
                    ? answer
                    : new ReplicaAnswer(answer.replica(), answer.reply(), answer.position(), true));
            hasDropped |= own.removeIf(answer -> which.test(answer) && !answer.verified());
        }
    }

    private boolean isSigned(ReplicaAnswer answer) {
        return verify.apply(answer.reply())
                .toOptional()
                .filter(signed -> signed.replica() == answer.replica())
                .isPresent();
    }
}
