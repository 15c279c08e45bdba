package org.kingcobra.bft.internal.runtime.remote;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.internal.contract.Counter;
import org.kingcobra.bft.status.CatchUpProgress;
import org.kingcobra.bft.status.ReplicaMetrics;
import org.kingcobra.bft.status.ReplicaMetrics.Level;
import org.kingcobra.testing.FreeAddresses;
import org.kingcobra.testing.LoopbackGroup;

class CatchUpProgressIT {
    private static final GroupConfig.Rules FREQUENT_CHECKPOINTS =
            new GroupConfig.Rules(8, 16, 8192, 256 << 10, 64 << 10, 400, 1 << 20, 1280);

    private static final class WatchedCounter extends Counter {
        private final Runnable onInstall;

        WatchedCounter(Runnable onInstall) {
            this.onInstall = onInstall;
        }

        @Override
        public void restore(ByteString snapshot) {
            super.restore(snapshot);
            if (Long.parseLong(snapshot.toStringUtf8()) > 0) {
                onInstall.run();
            }
        }
    }

    @Test
    void theStatusAndTheMetricsShowAnInstallThatBlocksTheReplica(@TempDir Path folder) throws Exception {
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        Runnable slowInstall = () -> {
            begun.complete(true);
            mayEnd.join();
        };
        try (var group =
                new LoopbackGroup(LoopbackGroup.createOpen(folder, FreeAddresses.of(4), FREQUENT_CHECKPOINTS))) {
            for (int id = 0; id < 3; id++) {
                group.join(
                        id,
                        ReplicaOptions.DEFAULT.withLostVoters(Map.of(3, LocalDate.now(ZoneOffset.UTC))),
                        Mount.of(() -> new WatchedCounter(() -> {})));
            }
            Client client = group.awaitReady().client(group.config.identity(GroupConfig.AUTHORITY));
            for (int i = 0; i < 40; i++) {
                client.execute("1");
            }

            ReplicaMetrics late = group.join(3, ReplicaOptions.DEFAULT, Mount.of(() -> new WatchedCounter(slowInstall)))
                    .metrics();
            try {
                begun.get(LoopbackGroup.WAIT.toSeconds(), TimeUnit.SECONDS);
                long bytes = late.level(Level.TRANSFER_FETCHED_BYTES);
                assertTrue(bytes > 0);
                assertEquals(
                        Optional.of(new CatchUpProgress(CatchUpProgress.Stage.INSTALL, bytes, bytes)),
                        progressOfLateReplica(group));
            } finally {
                mayEnd.complete(true);
            }

            group.awaitReady();
            await().atMost(LoopbackGroup.WAIT)
                    .until(() -> progressOfLateReplica(group).isEmpty());
        }
    }

    private static Optional<CatchUpProgress> progressOfLateReplica(LoopbackGroup group) throws InterruptedException {
        return Clients.status(group.config, LoopbackGroup.WAIT)
                .replicas()
                .get(3)
                .report()
                .orElseThrow()
                .catchUp();
    }
}
