package org.kingcobra.bft.internal.runtime.remote;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;
import static org.kingcobra.bft.internal.runtime.remote.ChronicleGroup.append;
import static org.kingcobra.bft.internal.runtime.remote.ChronicleGroup.await;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.contract.Chronicle;
import org.kingcobra.bft.internal.util.EpochMicros;
import org.kingcobra.bft.status.ReplicaMetrics.Level;

class TimeAfterOutageIT {
    @Test
    void aCommandAtTheEndOfAnOutageWaitsForTheClocks(@TempDir Path folder) throws Exception {
        try (ChronicleGroup group = new ChronicleGroup(folder, 4)) {
            group.start(0, 1, 2, 3);
            Client client = group.client(Identities.generate());
            append(client, "before");
            group.crash(2, 3);
            long lostMicros = EpochMicros.of(GroupOptions.DEFAULT.clock().instant());
            await(() -> group.server(0).metrics().level(Level.CLOCK_OFFSET_SECONDS) >= 8);

            CompletableFuture<Reply> answer = untyped(client).submit(Chronicle.TAG, Chronicle.time());
            group.start(2, 3);
            long seenMicros = Long.parseLong(answer.join().text());
            assertTrue(seenMicros > lostMicros, () -> seenMicros + " is from before the outage at " + lostMicros);
        }
    }
}
