package org.kingcobra.bft.internal.runtime.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;
import static org.kingcobra.bft.internal.runtime.remote.ChronicleGroup.append;
import static org.kingcobra.bft.internal.runtime.remote.ChronicleGroup.await;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.contract.Chronicle;
import org.kingcobra.bft.internal.contract.ContractSupport;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.status.GroupStatus;
import org.kingcobra.testing.FreeAddresses;
import org.kingcobra.testing.LoopbackGroup;

/** The contract of {@link Client} over sockets. The tests share one group, whose replica 3 speaks the oldest format. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RemoteClientIT {
    private ChronicleGroup group;

    @BeforeAll
    void start(@TempDir Path folder) throws InterruptedException {
        group = new ChronicleGroup(folder, 4);
        group.start(0, 1, 2, 3);
    }

    @AfterAll
    void close() {
        group.close();
    }

    private List<String> lines(int replica, String prefix) {
        return group.server(replica).inspect(Chronicle.class, Chronicle::lines).stream()
                .filter(line -> line.startsWith(prefix))
                .toList();
    }

    @Test
    void impatientClientsSeeOneOrderAndActOnceWhileCertificatesAreRenewed() {
        ClientOptions impatient = LoopbackGroup.PATIENT.withRetryInterval(Duration.ofMillis(20));
        try (Client one = Clients.connect(group.config, Identities.generate(), impatient);
                Client other = group.client(Identities.generate())) {
            List<CompletableFuture<Reply>> replies = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                replies.add(untyped((i % 2 == 0 ? one : other)).submit(Chronicle.TAG, Chronicle.line("order " + i)));
                if (i % 25 == 0) {
                    group.server(i / 25).renewCertificate();
                }
            }
            assertEquals(
                    100,
                    replies.stream()
                            .map(reply -> reply.join().text())
                            .distinct()
                            .count());
            await(() -> lines(0, "order").size() == 100 && lines(3, "order").equals(lines(0, "order")));
            assertEquals(List.of(), one.faults());
        }
    }

    @Test
    void clientsOfOneIdentityWorkSideBySideUpToTheLimit() {
        Identity alice = Identities.generate();
        Client older = group.client(alice);
        Client newer = group.client(alice);
        long place = append(older, "same");
        assertEquals(place + 1, append(newer, "same"));
        assertEquals(place + 2, append(older, "same"));

        List<Client> others = IntStream.range(2, Limits.CONNECTED_INSTANCES_MAX)
                .mapToObj(instance -> group.client(alice))
                .toList();
        for (Client other : others) {
            other.awaitConnected();
            assertEquals(alice.id(), other.id()); // This probes all replicas.
        }
        try (Client extra = Clients.connect(
                group.config,
                alice,
                ClientOptions.DEFAULT.withRetryInterval(Duration.ofMillis(100)).withTimeout(Duration.ofMillis(500)))) {
            await(() -> assertThrows(NotSentException.class, () -> append(extra, "too many"))
                    .toString()
                    .contains("this key has 64 connected instances"));
            assertEquals(place + 3, append(older, "same"));
            others.forEach(Client::close);
            Awaitility.await()
                    .atMost(LoopbackGroup.WAIT)
                    .ignoreException(NotSentException.class)
                    .untilAsserted(extra::awaitConnected);
        }
        assertEquals(List.of(), lines(0, "too many"));
        assertEquals(List.of(), newer.faults());
    }

    @Test
    void aClientMayStartBeforeItsGroup(@TempDir Path folder) throws InterruptedException {
        try (ChronicleGroup late = new ChronicleGroup(folder, 1);
                Client client = Clients.connect(late.config, Identities.generate(), LoopbackGroup.PATIENT)) {
            CompletableFuture<Reply> reply = untyped(client).submit(Chronicle.TAG, Chronicle.line("early"));
            late.start(0);
            assertEquals("0", reply.join().text());
        }
    }

    @Test
    void aCallbackMayWaitForAnAnswerAndCloseItsClient() {
        Client client = group.client(Identities.generate());
        String time = untyped(client)
                .submit(Chronicle.TAG, Chronicle.time())
                .thenApply(first -> {
                    try (client) {
                        return ContractSupport.agreedTime(client);
                    }
                })
                .join();
        assertTrue(Long.parseLong(time) > 0);
        assertThrows(GroupClosedException.class, () -> append(client, "closed"));
    }

    @Test
    void statusShowsEachFormatAndTheLeader() {
        await(() -> {
            GroupStatus status = Clients.status(group.config, LoopbackGroup.WAIT);
            return status.faultsStillTolerated() == 1 && status.leader().isPresent();
        });
        GroupStatus partial = Clients.status(group.config.withAddress(1, FreeAddresses.next()), LoopbackGroup.WAIT);
        assertEquals(
                List.of(true, false, true, true),
                partial.replicas().stream()
                        .map(replicaId -> replicaId.report().isPresent())
                        .toList());
        assertTrue(partial.faultsStillTolerated() <= 0);
    }

    @Test
    void withoutAQuorumNothingIsSent() {
        GroupConfig cut = group.config.withAddress(0, FreeAddresses.next()).withAddress(1, FreeAddresses.next());
        Client client = Clients.connect(
                cut,
                Identities.generate(),
                ClientOptions.DEFAULT.withRetryInterval(Duration.ofMillis(100)).withTimeout(Duration.ofMillis(500)));
        CompletableFuture<Reply> waiting;
        try (client) {
            String message = assertThrows(NotSentException.class, () -> append(client, "unsent"))
                    .toString();
            assertTrue(message.matches("(?s).*no quorum: [0-2] of 4 replicas .* and 3 are required.*"), message);
            assertThrows(NotSentException.class, client::awaitConnected);
            waiting = untyped(client).submitRead(Chronicle.TAG, ByteString.EMPTY);
        }
        assertInstanceOf(
                ClientException.class,
                assertThrows(CompletionException.class, waiting::join).getCause());
    }

    @Test
    void aSecondProcessGetsNeitherTheFolderNorThePortNorAnotherReplicaId(@TempDir Path other) {
        Map.of(
                        "folder",
                        ChronicleGroup.options(0),
                        "record another address with 'kingcobra govern move'",
                        ChronicleGroup.options(0).withData(other),
                        "wrong key for replica 0",
                        ChronicleGroup.options(1))
                .forEach((expected, options) -> {
                    String message = assertThrows(GroupStartException.class, () -> group.join(0, options))
                            .toString();
                    assertTrue(message.contains(expected), message);
                });
    }

    @Test
    void theStatusHasEachReplicasRoundTripsToItsPeers() {
        ChronicleGroup.await(() -> Clients.status(group.config, LoopbackGroup.WAIT).replicas().stream()
                .allMatch(replica -> replica.report()
                        .filter(own -> own.roundTrips().size() == 3)
                        .isPresent()));
    }
}
