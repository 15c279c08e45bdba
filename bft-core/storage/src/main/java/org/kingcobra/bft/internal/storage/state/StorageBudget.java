package org.kingcobra.bft.internal.storage.state;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Usage;

/**
 * The bytes that the maps, events and request ids of all services may store together. The heap holds an index of them, or without
 * a folder the bytes themselves. So the group's rules derive this budget from the heap, and it can grow with the heap. Services do not use this class.
 */
public final class StorageBudget {
    private static final int RESERVE_PARTS = 16;

    private record User(StateSpace space, String name, LongSupplier bytes, LongSupplier capacityBytes) {}

    private final List<User> users = new ArrayList<>();
    private LongSupplier bytesMax = () -> Long.MAX_VALUE;
    private Accounts accounts = Accounts.OF_KEYS;
    private Function<ClientId, Holder> holders = Holder::unlisted;

    StorageBudget() {}

    /** For the executor: reads the budget from replicated state, in which it can grow. */
    public void follow(LongSupplier budget) {
        bytesMax = budget;
    }

    /** Fixes the budget, whatever the group's limit is. */
    public void limitTo(long bytes) {
        bytesMax = () -> bytes;
    }

    /** For the executor: sets the accounts and their limits, before the first batch. */
    public void shareAmong(Accounts ofGroup, Function<ClientId, Holder> limits) {
        holders = limits;
        accounts = ofGroup;
    }

    /** The accounts that share this budget. */
    public Accounts accounts() {
        return accounts;
    }

    /** The limits that apply to a client. */
    public Holder holderOf(ClientId client) {
        return holders.apply(client);
    }

    /** The whole budget. */
    public long bytesMax() {
        return bytesMax.getAsLong();
    }

    /**
     * Counts a part of a service's state from the moment at which the service is active.
     *
     * @param suffix follows the service's name in {@link #usage}
     * @param bytes reads replicated state in the heap, and counts no work
     */
    public void register(StateSpace space, String suffix, LongSupplier bytes, LongSupplier capacityBytes) {
        users.add(new User(space, space.name() + suffix, bytes, capacityBytes));
    }

    /** Stops counting a space. */
    public void unregister(StateSpace space) {
        users.removeIf(user -> user.space.equals(space));
    }

    /** The bytes that all services store. */
    public long usedBytes() {
        long used = 0;
        for (User user : users) {
            used += user.space.isActive() ? user.bytes.getAsLong() : 0;
        }
        return used;
    }

    /**
     * The bytes that are free for a part that stores this much, where no party has a share. A full service must not stop the others, so each part keeps a
     * reserve beyond the budget. The result may be negative, because timers and migrations are never refused.
     */
    public long freeBytes(long ownBytes) {
        return Math.max(bytesMax() - usedBytes(), bytesMax() / RESERVE_PARTS - ownBytes);
    }

    /** The active parts, by their names. No capacity exceeds the budget. */
    public SortedMap<String, Usage> usage() {
        SortedMap<String, Usage> usage = new TreeMap<>();
        users.stream()
                .filter(user -> user.space.isActive())
                .forEach(user -> usage.put(
                        user.name,
                        new Usage(user.bytes.getAsLong(), Math.min(bytesMax(), user.capacityBytes.getAsLong()))));
        return usage;
    }
}
