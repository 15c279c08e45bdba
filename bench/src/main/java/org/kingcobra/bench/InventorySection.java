package org.kingcobra.bench;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.InterleavedRuns.Entrant;
import org.kingcobra.bench.measure.Pipeline;
import org.kingcobra.bench.report.Figure;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.service.Services;
import org.kingcobra.shop.Inventory;

/** The example's typed inventory beside a hand-written one. Clients reserve goods, and confirm each hold that they get. */
final class InventorySection {
    private static final int SKUS = 1_000;
    private static final Duration HOLD_TIME = Duration.ofSeconds(2);
    private static final double RATE_PERCENT_MIN = 85;

    /** One of the two inventories, as a client sees it. */
    private interface Shop {
        CompletableFuture<?> restock(Client client, String sku);

        CompletableFuture<Long> reserve(Client client, String sku);

        /** A hold may have expired between two windows, so a refusal counts as an answer. */
        CompletableFuture<?> confirm(Client client, long hold);
    }

    private static final class Typed implements Shop {
        @Override
        public CompletableFuture<?> restock(Client client, String sku) {
            return client.submit(new Inventory.Restock(sku, Integer.MAX_VALUE));
        }

        @Override
        public CompletableFuture<Long> reserve(Client client, String sku) {
            return client.submit(new Inventory.Reserve(sku, 1, HOLD_TIME))
                    .thenApply(answer -> answer.orThrow().id());
        }

        @Override
        public CompletableFuture<?> confirm(Client client, long hold) {
            return client.submit(new Inventory.Confirm(hold));
        }
    }

    private static final class HandWritten implements Shop {
        private static final int TAG = HandWrittenInventory.MOUNT.tag();

        @Override
        public CompletableFuture<?> restock(Client client, String sku) {
            return client.submit(TAG, HandWrittenInventory.restock(sku, Integer.MAX_VALUE));
        }

        @Override
        public CompletableFuture<Long> reserve(Client client, String sku) {
            return client.submit(TAG, HandWrittenInventory.reserve(sku, 1, TimeUnit.MICROSECONDS.convert(HOLD_TIME)))
                    .thenApply(reply -> HandWrittenInventory.holdOf(reply.orThrow()));
        }

        @Override
        public CompletableFuture<?> confirm(Client client, long hold) {
            return client.submit(TAG, HandWrittenInventory.confirm(hold));
        }
    }

    private InventorySection() {}

    static List<BenchRow> run(BenchRun benchRun) {
        List<BenchRow> rows = new ArrayList<>();
        for (EchoLoad load : List.of(EchoLoad.PIPELINED, EchoLoad.BATCH_100)) {
            String title = "inventory, envelopes of at most " + load.operations + ": ";
            try (ReplicaGroup byHand = benchRun.group(load.clientOptions(), HandWrittenInventory.MOUNT);
                    ReplicaGroup typed = benchRun.group(load.clientOptions(), Services.mount(Inventory::new))) {
                rows.addAll(benchRun.contest(
                        new Entrant(
                                "inventory-bytes-" + load.operations,
                                title + "hand-written",
                                "commands",
                                shopping(byHand, new HandWritten(), load)),
                        new Entrant(
                                "inventory-typed-" + load.operations,
                                title + "typed",
                                "commands",
                                shopping(typed, new Typed(), load))));
            }
        }
        rows.forEach(row -> row.ratios()
                .forEach(ratio -> benchRun.note(Figure.of(
                                row.name() + " against hand-written",
                                100 * ratio.times().median(),
                                "%")
                        .atLeast(RATE_PERCENT_MIN))));
        return rows;
    }

    private static Pipeline shopping(ReplicaGroup group, Shop shop, EchoLoad load) {
        List<Client> clients = Stream.generate(() -> group.client(Identities.generate()))
                .limit(EchoLoad.CLIENTS)
                .toList();
        List<String> skus =
                IntStream.range(0, SKUS).mapToObj(number -> "sku-" + number).toList();
        skus.stream().map(sku -> shop.restock(clients.get(0), sku)).toList().forEach(CompletableFuture::join);
        List<Queue<Long>> holds = Stream.<Queue<Long>>generate(ConcurrentLinkedQueue::new)
                .limit(clients.size())
                .toList();
        return new Pipeline(load.ours(), (client, receipt) -> {
            Long hold = holds.get(client).poll();
            CompletableFuture<?> answer = hold != null
                    ? shop.confirm(clients.get(client), hold)
                    : shop.reserve(
                                    clients.get(client),
                                    skus.get(ThreadLocalRandom.current().nextInt(SKUS)))
                            .thenAccept(holds.get(client)::add);
            var unused = answer.whenComplete((value, failure) -> {
                if (failure == null) {
                    receipt.answered();
                } else {
                    receipt.failed(failure.toString());
                }
            });
        });
    }
}
