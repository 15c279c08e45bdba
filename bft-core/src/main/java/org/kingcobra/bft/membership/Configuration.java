package org.kingcobra.bft.membership;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.CharMatcher;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.wire.ConfigurationProto;
import org.kingcobra.bft.internal.wire.SeatProto;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.GroupSize;

/**
 * The key and address in each seat of a group, and its authority. Seat numbers are stable, so they may have gaps.
 * Immutable.
 */
public final class Configuration {
    /** A host name of 253 characters, a port, and some room. */
    public static final int ADDRESS_CHARACTERS_MAX = 300;

    private static final CharMatcher ADDRESS_CHARACTERS = CharMatcher.inRange('!', '~');

    /**
     * The replica in one seat.
     *
     * @param address {@code host:port}; empty if the deployment's own settings say where the seat is
     * @param votes false for a learner or a standby, which follows the group and counts towards no quorum
     * @param isStandby whether it waits to replace a convicted voter. A learner votes as soon as it has caught up
     */
    public record SeatHolder(ClientId key, String address, boolean votes, boolean isStandby) {
        /** A voter or a learner. */
        public SeatHolder(ClientId key, String address, boolean votes) {
            this(key, address, votes, /* isStandby= */ false);
        }

        public static SeatHolder standby(ClientId key, String address) {
            return new SeatHolder(key, address, /* votes= */ false, /* isStandby= */ true);
        }

        public SeatHolder {
            checkArgument(!votes || !isStandby, "expected a standby that does not vote");
            checkArgument(
                    address.length() <= ADDRESS_CHARACTERS_MAX && ADDRESS_CHARACTERS.matchesAllOf(address),
                    "expected an address of at most %s visible ASCII characters",
                    ADDRESS_CHARACTERS_MAX);
        }
    }

    private final long number;
    private final ImmutableSortedMap<Integer, SeatHolder> seats;
    private final ImmutableMap<ClientId, Integer> seatsByKey;
    private final ImmutableList<Integer> voters;
    private final GroupSize size;
    private final Optional<Authority> authority;

    /** The seats again, because every vote looks one up. */
    private final @Nullable SeatHolder[] bySeat;

    /**
     * Checks and copies the seats.
     *
     * @throws IllegalArgumentException if a seat is out of range, two seats share a key, or none votes
     */
    public Configuration(long number, Map<Integer, SeatHolder> seats, Optional<Authority> authority) {
        this.authority = authority;
        checkArgument(number >= 0, "expected a configuration number from 0, got %s", number);
        this.number = number;
        this.seats = ImmutableSortedMap.copyOf(seats);
        ImmutableMap.Builder<ClientId, Integer> byKey = ImmutableMap.builder();
        this.seats.forEach((seat, holder) -> {
            checkArgument(
                    seat >= 0 && seat < GroupSize.MAX_REPLICAS,
                    "expected a seat from 0 to %s, got %s",
                    GroupSize.MAX_REPLICAS - 1,
                    seat);
            byKey.put(holder.key(), seat);
        });
        this.seatsByKey = byKey.buildOrThrow();
        this.voters = ImmutableList.copyOf(
                Maps.filterValues(this.seats, SeatHolder::votes).keySet());
        this.size = new GroupSize(voters.size());
        this.bySeat = new SeatHolder[this.seats.lastKey() + 1];
        this.seats.forEach((seat, holder) -> bySeat[seat] = holder);
    }

    /** Configuration 0 of a group without an authority: these keys vote in seats 0 to n-1. */
    public static Configuration first(List<ClientId> replicas) {
        return first(replicas, List.of(), Optional.empty());
    }

    static Configuration first(List<ClientId> replicas, List<ClientId> standbys, Optional<Authority> authority) {
        TreeMap<Integer, SeatHolder> seats = new TreeMap<>();
        replicas.forEach(key -> seats.put(seats.size(), new SeatHolder(key, "", true)));
        standbys.forEach(key -> seats.put(seats.size(), SeatHolder.standby(key, "")));
        return new Configuration(0, seats, authority);
    }

    /** Counts a group's configurations. The genesis is 0. */
    public long number() {
        return number;
    }

    /** The keys that may change the group while this is its newest configuration. Empty if the group never changes. */
    public Optional<Authority> authority() {
        return authority;
    }

    /** Whether the key is one of the authority's. */
    public boolean isAuthorityKey(ClientId key) {
        return authority.isPresent() && authority.get().includes(key);
    }

    /** Voters, learners and standbys. */
    public SortedMap<Integer, SeatHolder> seats() {
        return seats;
    }

    /** The seats that vote, ascending. */
    public List<Integer> voters() {
        return voters;
    }

    /** n, f and Q of the voters. */
    public GroupSize size() {
        return size;
    }

    /** The seat of a voter or learner; -1 for any other key. */
    public int seatOf(ClientId key) {
        Integer seat = seatsByKey.get(key);
        return seat == null ? -1 : seat;
    }

    public Optional<SeatHolder> holder(int seat) {
        return Optional.ofNullable(find(seat));
    }

    private @Nullable SeatHolder find(int seat) {
        return seat >= 0 && seat < bySeat.length ? bySeat[seat] : null;
    }

    public Optional<ClientId> key(int seat) {
        return holder(seat).map(SeatHolder::key);
    }

    public boolean votes(int seat) {
        SeatHolder holder = find(seat);
        return holder != null && holder.votes();
    }

    public boolean isStandby(int seat) {
        SeatHolder holder = find(seat);
        return holder != null && holder.isStandby();
    }

    /** The next configuration, in which a standby votes under its own id, and a voter has left. */
    public Configuration withTakeOver(int voter, int standby) {
        SeatHolder holder = holder(standby).orElseThrow();
        TreeMap<Integer, SeatHolder> changed = new TreeMap<>(seats);
        changed.remove(voter);
        changed.put(standby, new SeatHolder(holder.key(), holder.address(), true));
        return new Configuration(number + 1, changed, authority);
    }

    /** The standby of this configuration that votes in the next one, if there is one. */
    public Optional<Integer> standbyThatVotesIn(Configuration next) {
        return next.voters().stream().filter(this::isStandby).findFirst();
    }

    /** Whether the same key votes in this seat in both configurations. */
    public boolean sharesVoter(Configuration other, int seat) {
        return votes(seat) && other.votes(seat) && key(seat).equals(other.key(seat));
    }

    /** The next configuration, with this holder in one seat. */
    public Configuration with(int seat, SeatHolder holder) {
        TreeMap<Integer, SeatHolder> changed = new TreeMap<>(seats);
        changed.put(seat, holder);
        return new Configuration(number + 1, changed, authority);
    }

    /** The next configuration, without one seat. */
    public Configuration without(int seat) {
        return new Configuration(number + 1, Maps.filterKeys(seats, other -> other != seat), authority);
    }

    /** The next configuration, with the same seats under another authority. */
    public Configuration with(Authority next) {
        return new Configuration(number + 1, seats, Optional.of(next));
    }

    ConfigurationProto encode() {
        ConfigurationProto.Builder encoded = ConfigurationProto.newBuilder().setNumber(number);
        seats.forEach((seat, holder) -> encoded.addSeats(SeatProto.newBuilder()
                .setSeat(seat)
                .setKey(holder.key().key())
                .setAddress(holder.address())
                .setVotes(holder.votes())
                .setIsStandby(holder.isStandby())));
        authority.ifPresent(present -> encoded.setAuthority(present.encode()));
        return encoded.build();
    }

    static Configuration decode(ConfigurationProto encoded) {
        ImmutableMap.Builder<Integer, SeatHolder> seats = ImmutableMap.builder();
        for (SeatProto seat : encoded.getSeatsList()) {
            seats.put(
                    seat.getSeat(),
                    new SeatHolder(
                            new ClientId(seat.getKey()), seat.getAddress(), seat.getVotes(), seat.getIsStandby()));
        }
        return new Configuration(
                encoded.getNumber(),
                seats.buildOrThrow(),
                encoded.hasAuthority() ? Optional.of(Authority.decode(encoded.getAuthority())) : Optional.empty());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Configuration that
                && number == that.number
                && seats.equals(that.seats)
                && authority.equals(that.authority);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(number) * 31 + seats.hashCode();
    }

    @Override
    public String toString() {
        return "configuration " + number + " with voters " + voters;
    }
}
