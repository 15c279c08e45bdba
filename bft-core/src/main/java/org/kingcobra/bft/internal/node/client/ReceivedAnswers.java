package org.kingcobra.bft.internal.node.client;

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
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.bytes.BoundedProtoParser;
import org.kingcobra.bft.internal.node.client.ReplyCollector.Position;
import org.kingcobra.bft.internal.node.client.ReplyCollector.ReplicaAnswer;
import org.kingcobra.bft.internal.request.SignedReplies.Verified;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Limits;

/** Each replica's answers to one request, in order of arrival. Signatures are checked on demand. */
public final class ReceivedAnswers {
    /**
     * The most distinct answers kept of one replica. A correct one answers each time the envelope is ordered, and its
     * last answer is final.
     */
    public static final int ANSWERS_PER_REPLICA_MAX = 8;

    /**
     * No correct replica sends a larger answer. It is also the memory for one replica's answers, beside the one that was
     * believed.
     */
    static final int ANSWER_BYTES_MAX = Limits.ENVELOPE_RESULT_BYTES_MAX
            + Limits.RESULT_BYTES_MAX
            + 2 * Limits.OPERATION_OVERHEAD_BYTES * Limits.ENVELOPE_OPERATIONS_MAX;

    private final Function<SignedReply, Decoded<Verified>> verify;
    private final Map<Integer, List<ReplicaAnswer>> byReplica = new TreeMap<>();
    private final Map<Integer, SignedReply> believed = new TreeMap<>();
    private final List<ReplicaAnswer> unsigned = new ArrayList<>();
    private boolean hasDropped;

    ReceivedAnswers(Function<SignedReply, Decoded<Verified>> verify) {
        this.verify = verify;
    }

    /**
     * Adds and returns the answer, unless it is a duplicate. The same leaf under another signature is no duplicate: one
     * of the two may be damaged, or be signed badly to hide the other. A replica that sends too many answers or bytes
     * loses its oldest, but not one that was believed.
     */
    Optional<ReplicaAnswer> add(int replica, SignedReply reply) {
        List<ReplicaAnswer> own = byReplica.computeIfAbsent(replica, _ -> new ArrayList<>());
        Optional<ReplicaAnswer> answer = read(replica, reply)
                .filter(added -> !holds(own, claimed -> claimed.reply().equals(added.reply())));
        if (answer.isPresent()) {
            makeRoom(own, believed.get(replica), reply.getSerializedSize());
            own.add(answer.get());
        }
        return answer;
    }

    private static void makeRoom(List<ReplicaAnswer> own, @Nullable SignedReply kept, long addedBytes) {
        long bytes = addedBytes;
        int count = 1;
        for (int i = own.size() - 1; i >= 0; i--) {
            SignedReply older = own.get(i).reply();
            if (!older.equals(kept)) {
                bytes += older.getSerializedSize();
                count++;
                if (bytes > ANSWER_BYTES_MAX || count > ANSWERS_PER_REPLICA_MAX) {
                    own.remove(i);
                }
            }
        }
    }

    /** Keeps each replica's first matching answer for good. Otherwise its further answers could displace the evidence. */
    void believe(Predicate<ReplicaAnswer> which) {
        byReplica.forEach((replica, own) -> {
            for (ReplicaAnswer answer : own) {
                if (which.test(answer)) {
                    believed.putIfAbsent(replica, answer.reply());
                }
            }
        });
    }

    /** Drops the answers that name an earlier batch. */
    void forgetBefore(long sequence) {
        byReplica.values().forEach(own -> own.removeIf(answer -> answer.sequence() < sequence));
    }

    private static Optional<ReplicaAnswer> read(int replica, SignedReply reply) {
        try {
            Attestation claimed = Attestation.parseFrom(
                    BoundedProtoParser.bounded(Attestation.getDefaultInstance(), reply.getAttestation()));
            Position position = new Position(
                    claimed.getSequence(), claimed.getChainHead(), claimed.getRoot(), claimed.getHistory());
            return Optional.of(new ReplicaAnswer(replica, reply, position, false));
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty(); // It is no answer.
        }
    }

    void forget(Predicate<Integer> replicaIds) {
        byReplica.keySet().removeIf(replicaIds);
        believed.keySet().removeIf(replicaIds);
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

    /** The replicas that sent a matching answer. */
    Set<Integer> senders(Predicate<ReplicaAnswer> which) {
        return stream().filter(which).map(ReplicaAnswer::replica).collect(Collectors.toSet());
    }

    /** The number of replicas that sent a matching answer. */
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

    /** Whether all answers name the same batch, and agree on it. */
    boolean areAtOnePosition() {
        return agreeOn(ReplicaAnswer::position);
    }

    /** Whether two answers differ in their leaf, or in what they say of a batch. */
    boolean differ() {
        return !agreeOn(ReplicaAnswer::leaf) || !areAtOnePosition();
    }

    private boolean agreeOn(Function<ReplicaAnswer, Object> part) {
        Object common = null;
        for (List<ReplicaAnswer> own : byReplica.values()) {
            for (ReplicaAnswer answer : own) {
                if (common != null && !common.equals(part.apply(answer))) {
                    return false;
                }
                common = part.apply(answer);
            }
        }
        return true;
    }

    /** Whether an answer was dropped for its signature. */
    boolean hasDropped() {
        return hasDropped;
    }

    /** The answers that were dropped for their signatures since the last call. */
    List<ReplicaAnswer> takeUnsigned() {
        List<ReplicaAnswer> taken = unsigned.isEmpty() ? List.of() : List.copyOf(unsigned);
        unsigned.clear();
        return taken;
    }

    /** The replicas that have sent anything, also those whose answers were dropped. */
    Set<Integer> heard() {
        return Collections.unmodifiableSet(byReplica.keySet());
    }

    /**
     * Checks the unchecked signatures of the matching answers, and drops each answer that its replica has not signed.
     */
    void verify(Predicate<ReplicaAnswer> which) {
        for (List<ReplicaAnswer> own : byReplica.values()) {
            own.replaceAll(answer -> answer.verified() || !which.test(answer) || !isSigned(answer)
                    ? answer
                    : new ReplicaAnswer(answer.replica(), answer.reply(), answer.position(), true));
            hasDropped |= own.removeIf(answer -> which.test(answer) && !answer.verified() && unsigned.add(answer));
        }
    }

    private boolean isSigned(ReplicaAnswer answer) {
        return verify.apply(answer.reply())
                .toOptional()
                .filter(signed -> signed.replica() == answer.replica())
                .isPresent();
    }
}
