package org.kingcobra.bft.internal.runtime.embedded;

import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.protobuf.ByteString;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.contract.Counter;

/**
 * Sends commands to four replicas in a separate JVM with a small heap, and periodically prints the live heap. The exit
 * status is 1 if that grows after the first measurement.
 */
public final class Soak {
    private static final int CLIENTS = 4;
    /**
     * A collection may by chance find batches that a replica has not received yet, and commands that were sent twice.
     */
    private static final long MARGIN_BYTES = 8L << 20;

    private static final int MARGIN_COMMANDS = 160;

    /** No leader fails here, so a slow machine must not be mistaken for one that did. */
    private static final EngineSettings LONG_TIMEOUT = EngineSettings.DEFAULT.withLeaderTimeout(Duration.ofMinutes(1));

    /** A replica remembers up to 16,384 envelopes, and 4 MiB of answers. The heap can be level only once those are full. */
    private static final int WARM_UP_ENVELOPES = 20_000;

    private static final int PAUSE_MILLIS = 10;

    private Soak() {}

    /**
     * The arguments are the number of commands, the commands between two measurements, the most commands in one
     * envelope, and the bytes of a command. It awaits answers only before a measurement.
     */
    public static void main(String[] arguments) throws InterruptedException {
        long commands = Long.parseLong(arguments[0]);
        long interval = Long.parseLong(arguments[1]);
        int perEnvelope = Integer.parseInt(arguments[2]);
        int bytes = Integer.parseInt(arguments[3]);
        ClientOptions options = ClientOptions.DEFAULT
                .withEnvelopesInFlight(8)
                .withEnvelopeOperations(perEnvelope)
                .withTimeout(Duration.ofMinutes(10));
        long first = 0;
        try (ReplicaGroup group = Replicas.embedded(
                4, GroupOptions.DEFAULT.withClient(options).withSettings(LONG_TIMEOUT), Mount.of(Counter::new))) {
            List<Client> clients = Stream.generate(() -> group.client(Identities.generate()))
                    .limit(CLIENTS)
                    .toList();
            clients.parallelStream()
                    .forEach(client ->
                            IntStream.range(0, WARM_UP_ENVELOPES / CLIENTS).forEach(i -> send(client, 1, 1)));
            for (long sent = interval; sent <= commands; sent += interval) {
                clients.parallelStream().forEach(client -> send(client, interval / CLIENTS, bytes));
                long live = liveBytes(group);
                first = first == 0 ? live : first;
                System.out.printf("%,d commands, %d an envelope: live heap %,d KiB%n", sent, perEnvelope, live >> 10);
                if (live > first + MARGIN_BYTES + (long) MARGIN_COMMANDS * bytes) {
                    System.out.printf("expected no more than after the first %,d commands%n", interval);
                    System.exit(1);
                }
            }
        }
    }

    private static void send(Client client, long commands, int bytes) {
        List<CompletableFuture<Reply>> replies = new ArrayList<>();
        for (long sent = 0; sent < commands; sent++) {
            ByteString one = ByteString.copyFromUtf8("0".repeat(bytes - 1) + "1");
            replies.add(untyped(client).submit(Mount.STATE_MACHINE_TAG, one));
        }
        replies.forEach(reply -> reply.join().orThrow());
    }

    /** After a full collection, and when no replica is behind. */
    private static long liveBytes(ReplicaGroup group) throws InterruptedException {
        while (IntStream.range(0, group.size().n())
                        .mapToLong(replica -> group.status(replica).sequence())
                        .distinct()
                        .count()
                > 1) {
            Thread.sleep(PAUSE_MILLIS);
        }
        collect();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }

    /** A JVM may skip a collection, as Java 17 does while Amazon Corretto Crypto Provider 2.5.0 verifies. */
    public static void collect() {
        long before = fullCollections();
        for (int tries = 0; tries < 100 && fullCollections() == before; tries++) {
            ManagementFactory.getMemoryMXBean().gc();
        }
    }

    private static long fullCollections() {
        return ManagementFactory.getGarbageCollectorMXBeans().stream()
                .filter(collector -> !collector.getName().matches(".*(Young|Copy|Scavenge).*"))
                .mapToLong(GarbageCollectorMXBean::getCollectionCount)
                .sum();
    }
}
