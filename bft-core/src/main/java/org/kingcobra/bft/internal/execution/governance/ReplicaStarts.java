package org.kingcobra.bft.internal.execution.governance;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Lists;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.internal.util.wire.StartsState;

/**
 * The last starts of each replica, as replicated state. A history forks only where replicas start from old copies of their
 * folders, and each of them then orders a start that the other branch lacks. So two states of one history show whether one
 * continues the other, regardless of the services' results. PostgreSQL's timelines serve the same purpose.
 */
public final class ReplicaStarts {
    /** The limit is for each replica, so a faulty one displaces only its own starts. */
    static final int STARTS_KEPT = 32;

    private record Start(long sequence, long nonce) {}

    private final ReplicatedMap<Long, List<Start>> starts;

    public ReplicaStarts(StateSpace space) {
        starts = space.map(
                "starts",
                Codec.LONG,
                Codec.message(StartsState.parser(), ReplicaStarts::encode, ReplicaStarts::decode));
    }

    public void add(int replica, long sequence, long nonce) {
        List<Start> all = new ArrayList<>(of(replica));
        all.add(new Start(sequence, nonce));
        starts.put((long) replica, List.copyOf(all.subList(Math.max(0, all.size() - STARTS_KEPT), all.size())));
    }

    private List<Start> of(long replica) {
        return starts.view().getOrDefault(replica, List.of());
    }

    /** The first batch with a start that only one of the two knows, although both have executed it. */
    public OptionalLong fork(ReplicaStarts other, long executedByBoth) {
        return LongStream.concat(unknownTo(other), other.unknownTo(this))
                .filter(sequence -> sequence <= executedByBoth)
                .min();
    }

    private LongStream unknownTo(ReplicaStarts other) {
        return starts.view().entrySet().stream()
                .flatMap(replica -> replica.getValue().stream().filter(start -> other.lacks(replica.getKey(), start)))
                .mapToLong(Start::sequence);
    }

    /** A start from before the oldest of a full list may have been displaced. */
    private boolean lacks(long replica, Start start) {
        List<Start> own = of(replica);
        return !own.contains(start) && (own.size() < STARTS_KEPT || start.sequence > own.getFirst().sequence);
    }

    private static StartsState encode(List<Start> starts) {
        return StartsState.newBuilder()
                .addAllSequences(Lists.transform(starts, Start::sequence))
                .addAllNonces(Lists.transform(starts, Start::nonce))
                .build();
    }

    private static List<Start> decode(StartsState state) {
        checkArgument(state.getSequencesCount() == state.getNoncesCount(), "expected a nonce for each start");
        return IntStream.range(0, state.getSequencesCount())
                .mapToObj(index -> new Start(state.getSequences(index), state.getNonces(index)))
                .toList();
    }
}
