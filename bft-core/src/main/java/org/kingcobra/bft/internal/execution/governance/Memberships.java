package org.kingcobra.bft.internal.execution.governance;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.util.wire.MembershipProto;
import org.kingcobra.bft.internal.util.wire.MembershipsState;
import org.kingcobra.bft.membership.Configuration;

/**
 * The memberships before and after the last change, as replicated state, and each replica's last REJOIN.
 *
 * @param before decides the sequences before {@code last} begins
 * @param last the newest membership. It equals {@code before} until the first change
 * @param rejoinedAt the sequence of the last REJOIN, by replica id; 0 for none
 */
public record Memberships(MembershipChange before, MembershipChange last, List<Long> rejoinedAt) {
    public Memberships {
        rejoinedAt = ImmutableList.copyOf(rejoinedAt);
    }

    public static Memberships first(int replicaCount) {
        MembershipChange first = MembershipChange.first(replicaCount);
        return new Memberships(first, first, Collections.nCopies(replicaCount, 0L));
    }

    /** The membership that decides a sequence, as far as it is known. */
    public MembershipChange at(long sequence) {
        return sequence >= last.firstSequence() ? last : before;
    }

    /** The reason why a replica may not rejoin with this nonce at this sequence; empty if it may. */
    public Optional<CoreStatus> refusal(int replicaId, ByteString nonce, long sequence, long rejoinSequences) {
        if (last.nonces().get(replicaId).equals(nonce)) {
            return Optional.of(CoreStatus.REJOINED_ALREADY);
        }
        long earlier = rejoinedAt.get(replicaId);
        if (earlier > 0 && sequence - earlier < rejoinSequences) {
            return Optional.of(CoreStatus.REJOINED_TOO_SOON);
        }
        boolean isPending = sequence < last.firstSequence();
        return isPending ? Optional.of(CoreStatus.CHANGE_PENDING) : Optional.empty();
    }

    /** The replica's new incarnation votes from one window later. */
    public Memberships rejoined(int replicaId, ByteString nonce, long sequence, ExecutionLimits rules) {
        List<Long> times = new ArrayList<>(rejoinedAt);
        times.set(replicaId, sequence);
        return new Memberships(last, last.with(replicaId, nonce, begin(sequence, rules)), times);
    }

    /** The next configuration begins one window later. A new replica has no incarnation until its REJOIN. */
    Memberships reconfigured(Configuration from, Configuration to, long sequence, ExecutionLimits rules) {
        List<ByteString> nonces = new ArrayList<>();
        List<Long> times = new ArrayList<>();
        for (int replicaId = 0;
                replicaId < Math.max(rejoinedAt.size(), to.members().lastKey() + 1);
                replicaId++) {
            boolean isNew = replicaId >= rejoinedAt.size()
                    || (to.key(replicaId).isPresent() && !to.key(replicaId).equals(from.key(replicaId)));
            nonces.add(isNew ? Roster.NOT_JOINED.bytes() : last.nonces().get(replicaId));
            times.add(isNew ? 0 : rejoinedAt.get(replicaId));
        }
        long first = begin(sequence, rules);
        List<Integer> skipped = last.skipped().stream()
                .filter(replicaId -> to.sharesVoter(from, replicaId))
                .limit(to.size().f())
                .toList();
        return new Memberships(
                last,
                new MembershipChange(Membership.idAfter(last.id(), to.number()), first, nonces, first, skipped),
                times);
    }

    /** From one window later, these voters do not lead. */
    public Memberships skipping(List<Integer> skipped, long sequence, ExecutionLimits rules) {
        return new Memberships(
                last,
                new MembershipChange(
                        Math.addExact(last.id(), 1),
                        begin(sequence, rules),
                        last.nonces(),
                        last.configuredAt(),
                        skipped),
                rejoinedAt);
    }

    private static long begin(long sequence, ExecutionLimits rules) {
        return Math.addExact(sequence, rules.window());
    }

    /** Returns the codec for a group whose genesis has this number of replicas and standbys. */
    public static Codec<Memberships> codec(int replicaCount) {
        return Codec.message(
                MembershipsState.parser(),
                state -> MembershipsState.newBuilder()
                        .setBefore(encode(state.before))
                        .setLast(encode(state.last))
                        .addAllRejoinedAt(state.rejoinedAt)
                        .build(),
                state -> new Memberships(
                        decode(state.getBefore(), replicaCount),
                        decode(state.getLast(), replicaCount),
                        sized(state.getRejoinedAtList(), state.getLast().getNoncesCount())));
    }

    private static MembershipProto encode(MembershipChange membership) {
        return MembershipProto.newBuilder()
                .setId(membership.id())
                .setFirstSequence(membership.firstSequence())
                .addAllNonces(membership.nonces())
                .setConfiguredAt(membership.configuredAt())
                .addAllSkipped(membership.skipped())
                .build();
    }

    private static MembershipChange decode(MembershipProto membership, int replicaCount) {
        int expected =
                membership.getConfiguredAt() == 0 ? replicaCount : Math.max(replicaCount, membership.getNoncesCount());
        return new MembershipChange(
                membership.getId(),
                membership.getFirstSequence(),
                sized(membership.getNoncesList(), expected),
                membership.getConfiguredAt(),
                membership.getSkippedList());
    }

    private static <T> List<T> sized(List<T> list, int replicaCount) {
        checkArgument(
                list.size() == replicaCount, "expected one for each of %s replicas, got %s", replicaCount, list.size());
        return list;
    }

    /**
     * A membership and when it begins (rules 11 and 17).
     *
     * @param id names its configuration, and counts the memberships of a group from 0
     * @param firstSequence the first sequence that it decides
     * @param nonces the incarnation of each replica, by id; empty for the first incarnation
     * @param configuredAt the first sequence of its configuration; 0 for the genesis
     * @param skipped the voters that do not lead (rule 21)
     */
    public record MembershipChange(
            long id, long firstSequence, List<ByteString> nonces, long configuredAt, List<Integer> skipped) {
        public MembershipChange {
            checkArgument(
                    id >= 0 && firstSequence >= 1, "expected a membership from 0, got %s at %s", id, firstSequence);
            nonces = ImmutableList.copyOf(nonces);
            skipped = ImmutableList.copyOf(skipped);
        }

        static MembershipChange first(int replicaCount) {
            return new MembershipChange(0, 1, Collections.nCopies(replicaCount, ByteString.EMPTY), 0, List.of());
        }

        MembershipChange with(int replicaId, ByteString nonce, long newFirstSequence) {
            return new MembershipChange(
                    Math.addExact(id, 1),
                    newFirstSequence,
                    ImmutableList.<ByteString>builder()
                            .addAll(nonces.subList(0, replicaId))
                            .add(nonce)
                            .addAll(nonces.subList(replicaId + 1, nonces.size()))
                            .build(),
                    configuredAt,
                    skipped);
        }
    }
}
