package org.kingcobra.bft.internal.execution;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.wire.MembershipProto;
import org.kingcobra.bft.internal.wire.MembershipsState;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.state.Codec;

/**
 * Who is a member, as replicated state: the membership before the last change, the one after it, and when each seat last began a
 * new incarnation.
 *
 * @param before in charge of everything that {@code last} is not
 * @param last the newest; the same as {@code before} until there was a change
 * @param rejoinedAt by seat; 0 for never
 */
public record Memberships(MembershipChange before, MembershipChange last, List<Long> rejoinedAt) {
    public Memberships {
        rejoinedAt = ImmutableList.copyOf(rejoinedAt);
    }

    static Memberships first(int seats) {
        MembershipChange first = MembershipChange.first(seats);
        return new Memberships(first, first, Collections.nCopies(seats, 0L));
    }

    /** The one that decides a sequence, as far as is known. */
    MembershipChange at(long sequence) {
        return sequence >= last.firstSequence() ? last : before;
    }

    /** Why a seat may not rejoin with this nonce at this sequence, in descending precedence. */
    Optional<CoreStatus> refusal(int replicaId, ByteString nonce, long sequence, long rejoinSequences) {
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

    /** The seat's new incarnation votes from one window later. */
    Memberships rejoined(int replicaId, ByteString nonce, long sequence, ExecutionLimits rules) {
        List<Long> times = new ArrayList<>(rejoinedAt);
        times.set(replicaId, sequence);
        return new Memberships(last, last.with(replicaId, nonce, begin(sequence, rules)), times);
    }

    /** The next configuration begins one window later. A seat with a new key is vacant until its holder joins. */
    Memberships reconfigured(Configuration from, Configuration to, long sequence, ExecutionLimits rules) {
        List<ByteString> nonces = new ArrayList<>();
        List<Long> times = new ArrayList<>();
        for (int replicaId = 0;
                replicaId < Math.max(rejoinedAt.size(), to.members().lastKey() + 1);
                replicaId++) {
            boolean isNew = replicaId >= rejoinedAt.size()
                    || (to.key(replicaId).isPresent() && !to.key(replicaId).equals(from.key(replicaId)));
            nonces.add(isNew ? Roster.VACANT.bytes() : last.nonces().get(replicaId));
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
    Memberships skipping(List<Integer> seats, long sequence, ExecutionLimits rules) {
        return new Memberships(
                last,
                new MembershipChange(
                        Math.addExact(last.id(), 1), begin(sequence, rules), last.nonces(), last.configuredAt(), seats),
                rejoinedAt);
    }

    private static long begin(long sequence, ExecutionLimits rules) {
        return Math.addExact(sequence, rules.window());
    }

    /** @param seats of the genesis */
    static Codec<Memberships> codec(int seats) {
        return Codec.message(
                MembershipsState.parser(),
                state -> MembershipsState.newBuilder()
                        .setBefore(encode(state.before))
                        .setLast(encode(state.last))
                        .addAllRejoinedAt(state.rejoinedAt)
                        .build(),
                state -> new Memberships(
                        decode(state.getBefore(), seats),
                        decode(state.getLast(), seats),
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

    private static MembershipChange decode(MembershipProto membership, int seats) {
        int expected = membership.getConfiguredAt() == 0 ? seats : Math.max(seats, membership.getNoncesCount());
        return new MembershipChange(
                membership.getId(),
                membership.getFirstSequence(),
                sized(membership.getNoncesList(), expected),
                membership.getConfiguredAt(),
                membership.getSkippedList());
    }

    private static <T> List<T> sized(List<T> list, int seats) {
        checkArgument(list.size() == seats, "expected one for each of %s seats, got %s", seats, list.size());
        return list;
    }

    /**
     * A membership and when it begins (rules 11 and 17).
     *
     * @param id names its configuration, and counts the memberships of a group from 0
     * @param firstSequence the first that it decides
     * @param nonces of each seat the incarnation that is a member; empty for the first incarnation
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

        static MembershipChange first(int seats) {
            return new MembershipChange(0, 1, Collections.nCopies(seats, ByteString.EMPTY), 0, List.of());
        }

        /** Whether the seat's holder has not joined yet. */
        boolean isVacant(int replicaId) {
            return nonces.get(replicaId).equals(Roster.VACANT.bytes());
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
