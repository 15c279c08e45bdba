package org.kingcobra.bft.internal.runtime.remote;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;
import static org.kingcobra.bft.internal.runtime.remote.ChronicleGroup.append;
import static org.kingcobra.bft.internal.runtime.remote.ChronicleGroup.await;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.internal.contract.Chronicle;
import org.kingcobra.bft.model.Address;

/** A client over sockets, where replica 3 speaks the oldest format. {@link RemoteClientIT} has the rest of the contract. */
class RemoteClientTest {
    private ChronicleGroup group;

    @BeforeEach
    void start(@TempDir Path folder) throws InterruptedException {
        group = new ChronicleGroup(folder, 4);
        group.mounts.add(Chronicle.EVENTS);
        group.start(0, 1, 2, 3);
    }

    @AfterEach
    void close() {
        group.close();
    }

    /** The reader's file is wrong: its address of replica 1 leads to replica 0. */
    @Test
    void readsAndEventsShowWhatAnotherClientHasCompleted() {
        Client writer = group.client(Identities.generate());
        Address alias = new Address(
                "127.0.0.1", requireNonNull(group.config.addresses().get(0)).port());
        Client reader = group.client(group.config.withAddress(1, alias), Identities.generate());
        List<String> events = new CopyOnWriteArrayList<>();
        var _ = reader.on(Chronicle.Appended.class, event -> events.add(event.text()));
        List<String> written = List.of("first", "0123456789".repeat(60_000), "last");
        for (String line : written) {
            assertEquals(
                    Long.toString(append(writer, line) + 1),
                    untyped(reader).read(Chronicle.TAG, ByteString.EMPTY).text());
        }
        await(() -> events.equals(written));
        assertThrows(
                IllegalArgumentException.class,
                () -> append(writer, "x".repeat(group.config.rules().envelopeBytesMax())));
    }
}
