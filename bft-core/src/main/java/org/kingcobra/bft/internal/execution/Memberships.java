package org.kingcobra.bft.internal.execution;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableList;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.HostStatus;
import org.kingcobra.bft.internal.order.Membership;
import org.kingcobra.bft.internal.order.Roster;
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
    Optional<HostStatus> refusal(int seat, ByteString nonce, long sequence, long rejoinSequences) {
        if (last.nonces().get(seat).equals(nonce)) {
            return Optional.of(HostStatus.REJOINED_ALREADY);
        }
        long earlier = rejoinedAt.get(seat);
        if (earlier > 0 && sequence - earlier < rejoinSequences) {
            return Optional.of(HostStatus.REJOINED_TOO_SOON);
        }
        boolean isPending = sequence < last.firstSequence();
        return isPending ? Optional.of(HostStatus.CHANGE_PENDING) : Optional.empty();
    }

    /** The seat's new incarnation votes from one window later. */
    Memberships rejoined(int seat, ByteString nonce, long sequence, HostRules rules) {
        List<Long> times = new ArrayList<>(rejoinedAt);
        times.set(seat, sequence);
        return new Memberships(last, last.with(seat, nonce, begin(sequence, rules)), times);
    }

    /** The next configuration begins one window later. A seat with a new key is vacant until its holder joins. */
    Memberships reconfigured(Configuration from, Configuration to, long sequence, HostRules rules) {
        List<ByteString> nonces = new ArrayList<>();
        List<Long> times = new ArrayList<>();
        for (int seat = 0; seat < Math.max(rejoinedAt.size(), to.seats().lastKey() + 1); seat++) {
            boolean isNew = seat >= rejoinedAt.size()
                    || (to.key(seat).isPresent() && !to.key(seat).equals(from.key(seat)));
            nonces.add(isNew ? Roster.VACANT.bytes() : last.nonces().get(seat));
            times.add(isNew ? 0 : rejoinedAt.get(seat));
        }
        long first = begin(sequence, rules);
        List<Integer> skipped = last.skipped().stream()
                .filter(seat -> to.sharesVoter(from, seat))
                .limit(to.size().f())
                .toList();
        return new Memberships(
                last,
                new MembershipChange(Membership.idAfter(last.id(), to.number()), first, nonces, first, skipped),
                times);
    }

    /** From one window later, these voters do not lead. */
    Memberships skipping(List<Integer> seats, long sequence, HostRules rules) {
        return new Memberships(
                last,
                new MembershipChange(
                        Math.addExact(last.id(), 1), begin(sequence, rules), last.nonces(), last.configuredAt(), seats),
                rejoinedAt);
    }

    private static long begin(long sequence, HostRules rules) {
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
        boolean isVacant(int seat) {
            return nonces.get(seat).equals(Roster.VACANT.bytes());
        }

        MembershipChange with(int seat, ByteString nonce, long newFirstSequence) {
            return new MembershipChange(
                    Math.addExact(id, 1),
                    newFirstSequence,
                    ImmutableList.<ByteString>builder()
                            .addAll(nonces.subList(0, seat))
                            .add(nonce)
                            .addAll(nonces.subList(seat + 1, nonces.size()))
                            .build(),
                    configuredAt,
                    skipped);
        }
    }
}
