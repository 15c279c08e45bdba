package org.kingcobra.market;

import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceIndex;
import org.kingcobra.bft.service.ServiceMap;

/**
 * Keeps items and messages out of the last quarter of their sender's storage, which stays free for payments and all other commands.
 * It counts the bytes of each queue and topic, so that a refusal can name the largest.
 */
final class MessageRoom {
    /** About what an entry takes beside its body. */
    private static final int ENTRY_BYTES = 128;

    /** A rank keeps this many leading bits of a size, so that few writes change it. */
    private static final int RANKED_BITS = 5;

    /** @param fromNumber the entries before it are from a release that has not counted them */
    private record Volume(Destination destination, ClientId owner, ClientId account, long fromNumber, long bytes) {
        Volume plus(long more) {
            return new Volume(destination, owner, account, fromNumber, bytes + more);
        }

        VolumeRank rank() {
            long unit = Math.max(1, Long.highestOneBit(bytes) >> RANKED_BITS);
            return new VolumeRank(account, -(bytes / unit * unit));
        }
    }

    private record VolumeRank(ClientId account, long negatedBytes) {}

    private final Definition service;
    private final ServiceMap<Destination, Volume> volumes;
    private final ServiceIndex<VolumeRank, Destination, Volume> ranks;

    MessageRoom(Definition market) {
        service = market.since(3);
        volumes = service.map("volumes", Destination.class, Volume.class);
        ranks = volumes.index("volumes-by-size", VolumeRank.class, Volume::rank);
    }

    /** Runs a step that stores a body for the current client, and refuses the command unless enough room remains. */
    <R> R admit(Destination destination, Invocation call, Supplier<R> step) {
        R result;
        try {
            result = step.get();
        } catch (RefusedException refusal) {
            throw refusal.is(CoreStatus.STORAGE_QUOTA_EXHAUSTED) ? shortage(destination, call) : refusal;
        }
        if (!call.advanced().isSettling() && call.advanced().exceedsSoftQuota()) {
            throw shortage(destination, call);
        }
        return result;
    }

    /** It names only what the sender may see. */
    private RefusedException shortage(Destination destination, Invocation call) {
        Stream<Volume> ofParty = ranks.withPrefix(service.accountOf(call.client()))
                .values()
                .limit(1)
                .map(Map.Entry::getValue);
        Optional<Volume> largest = Stream.concat(
                        volumes.get(destination).stream(),
                        ofParty.filter(volume -> Rights.isInsider(volume.owner, call)))
                .max(Comparator.comparingLong(Volume::bytes));
        Destination named = largest.map(Volume::destination).orElse(destination);
        MarketReason reason = named.isQueue() ? MarketReason.NO_ROOM_BESIDE_QUEUE : MarketReason.NO_ROOM_BESIDE_TOPIC;
        return new RefusedException(
                CoreStatus.STORAGE_QUOTA_EXHAUSTED,
                reason.with(named.name(), largest.map(Volume::bytes).orElse(0L)));
    }

    /** Counts a new entry. The owner pays for the count. */
    void add(Destination destination, ClientId owner, long number, int bodyBytes, Invocation call) {
        Volume before = volumes.get(destination)
                .orElseGet(() -> new Volume(destination, owner, service.accountOf(owner), number, 0));
        MarketService.onAccountOf(
                owner, call, () -> volumes.put(destination, before.plus((long) ENTRY_BYTES + bodyBytes)));
    }

    /** Begins to count the entries that one command removes. */
    Removals removals(Destination destination) {
        return new Removals(destination);
    }

    /** Forgets a deleted queue or topic. */
    void forget(Destination destination) {
        volumes.remove(destination);
    }

    /** Collects removed entries, so that a batch writes the count once. */
    final class Removals {
        private final Destination destination;
        private Optional<Volume> volume = Optional.empty();

        private Removals(Destination destination) {
            this.destination = destination;
        }

        void count(long number, int bodyBytes) {
            volume = volume.or(() -> volumes.get(destination))
                    .map(last -> number < last.fromNumber ? last : last.plus(-(long) ENTRY_BYTES - bodyBytes));
        }

        void save(Invocation call) {
            volume.ifPresent(left -> MarketService.onAccountOf(left.owner, call, () -> volumes.put(destination, left)));
        }
    }
}
