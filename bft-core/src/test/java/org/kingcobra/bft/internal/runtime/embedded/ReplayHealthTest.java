package org.kingcobra.bft.internal.runtime.embedded;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.contract.Stateless;
import org.kingcobra.bft.status.ReplicaMetrics.Health;

class ReplayHealthTest {
    private record Observed(Runnable onCommand) implements Stateless {
        @Override
        public Reply apply(Ordered command) {
            onCommand.run();
            return Reply.done("");
        }
    }

    @Test
    void aReplicaIsStartingUntilItHasReplayedItsLog(@TempDir Path folder) {
        AtomicInteger executions = new AtomicInteger();
        try (ReplicaGroup group = Replicas.embedded(
                4, GroupOptions.in(folder), Mount.of(() -> new Observed(executions::incrementAndGet)))) {
            var client = group.client(Identities.generate());
            client.execute("first");
            client.execute("second");
            client.execute("third");
            await().atMost(Duration.ofMinutes(1)).until(() -> executions.get() >= 3 * 4);
            group.crash(0);

            var metrics = group.metrics(0);
            CompletableFuture<Health> inReplay = new CompletableFuture<>();
            group.restart(0, Mount.of(() -> new Observed(() -> inReplay.complete(metrics.health()))));

            assertEquals(Health.STARTING, inReplay.join());
            await().atMost(Duration.ofMinutes(1)).until(() -> metrics.health() == Health.READY);
        }
    }
}
