package org.kingcobra.bench.cost;

import com.google.protobuf.ByteString;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bench.load.internal.LoadFailedException;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.testing.ServiceHarness;

/**
 * Executes the most expensive envelope of each command on one replica, without a group. As a replica does, it repeats
 * the envelope while any of its operations is AHEAD. It measures the thread's processor time, including the signature
 * check, and reports the most expensive batch.
 */
public final class CostTable {
    /** The time that one envelope may cost a replica in one batch. */
    public static final int BATCH_MILLIS_MAX = 100;

    /** An envelope that needs more batches is measured only up to this one. */
    private static final int BATCHES_MAX = 8;

    /** The fastest run of each batch counts. The compiler, the collector or a busy machine disturbed the others. */
    private static final int RUNS = 5;

    private static final String LINE = "%-12s %-28s %10s %8s %10s %14s %10s%n";

    /**
     * The cost of one envelope.
     *
     * @param batchNanos the processor time of its most expensive batch
     * @param batches the number of batches in which it was executed
     * @param rootNanos the time to digest its changes for the next checkpoint
     * @param bytes the growth of the snapshot of all services
     * @param done how many of the {@code operations} succeeded; the others were refused
     */
    public record Cost(
            String service,
            String command,
            long batchNanos,
            int batches,
            long rootNanos,
            long bytes,
            long done,
            int operations) {
        public boolean isOverLimit() {
            return batchNanos > TimeUnit.MILLISECONDS.toNanos(BATCH_MILLIS_MAX);
        }
    }

    private CostTable() {}

    /**
     * Measures the commands of these services, worst first.
     *
     * @param only part of the names of services and commands that are wanted
     */
    public static List<Cost> measure(List<ServiceCosts> services, String only) {
        List<Cost> costs = new ArrayList<>();
        for (ServiceCosts service : services) {
            for (ServiceCosts.Case command : service.cases()) {
                String name = command.service() + " " + command.command();
                if (name.contains(only)) {

                    long[] batchNanos = new long[BATCHES_MAX];
                    Arrays.fill(batchNanos, Long.MAX_VALUE);
                    for (int i = 1; i < RUNS; i++) {
                        run(command, batchNanos);
                    }
                    costs.add(run(command, batchNanos));
                }
            }
        }
        costs.sort(Comparator.comparingLong(Cost::batchNanos).reversed());
        return costs;
    }

    /** @param batchNanos the fastest run of each batch so far */
    private static Cost run(ServiceCosts.Case command, long[] batchNanos) {
        ServiceHarness replica = ServiceHarness.withOnly(command.mounts().toArray(Mount[]::new));
        ServiceCosts.Asked asked = command.worstCase().apply(replica);
        ByteString envelope = envelope(replica, asked);
        long bytesBefore = stateBytes(replica);
        replica.stateRoots();
        int batches = 0;
        List<Reply> replies;
        do {
            long start = processorNanos();
            replies = replica.order(envelope);
            batchNanos[batches] = Math.min(batchNanos[batches], processorNanos() - start);
            batches++;
        } while (batches < BATCHES_MAX && replies.stream().anyMatch(reply -> reply.is(CoreStatus.AHEAD)));
        if (replies.isEmpty()) {
            throw new LoadFailedException("no valid envelope for " + command.service() + " " + command.command());
        }
        long start = processorNanos();
        replica.stateRoots();
        long rootNanos = processorNanos() - start;
        long done = replies.stream().filter(Reply::isDone).count();
        return new Cost(
                command.service(),
                command.command(),
                Arrays.stream(batchNanos, 0, batches).max().orElseThrow(),
                batches,
                rootNanos,
                stateBytes(replica) - bytesBefore,
                done,
                replies.size());
    }

    private static ByteString envelope(ServiceHarness replica, ServiceCosts.Asked asked) {
        long first = replica.unwrap(BatchExecutor.class)
                .state()
                .firstFreeOperation(asked.client().id());
        List<RequestedOperation> operations = asked.commands().stream()
                .map(payload -> new RequestedOperation(asked.service(), payload))
                .toList();
        return new EnvelopeSigner(ServiceHarness.groupId(), asked.client())
                .at(replica.agreedTimeMicros())
                .sign(first, first, operations);
    }

    /** The state of the services alone, because the client table has a limit of its own. */
    private static long stateBytes(ServiceHarness replica) {
        return replica.unwrap(BatchExecutor.class).snapshot().byCollection().entrySet().stream()
                .filter(collection -> !collection.getKey().startsWith("host/"))
                .flatMap(collection -> collection.getValue().stream())
                .mapToLong(page -> page.bytes().size())
                .sum();
    }

    private static long processorNanos() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }

    /** Formats the table as text. */
    public static String text(List<Cost> costs) {
        StringBuilder text = new StringBuilder(String.format(
                Locale.ROOT, LINE, "service", "command", "ms a batch", "batches", "root ms", "lasting bytes", "done"));
        for (Cost cost : costs) {
            text.append(String.format(
                    Locale.ROOT,
                    LINE,
                    cost.service,
                    cost.command,
                    millis(cost.batchNanos),
                    cost.batches,
                    millis(cost.rootNanos),
                    String.format(Locale.ROOT, "%,d", cost.bytes),
                    cost.done + "/" + cost.operations + (cost.isOverLimit() ? " OVER THE LIMIT" : "")));
        }
        return text.toString();
    }

    private static String millis(long nanos) {
        return String.format(Locale.ROOT, "%.1f", (double) nanos / TimeUnit.MILLISECONDS.toNanos(1));
    }
}
