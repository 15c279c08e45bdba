package org.kingcobra.bft.internal.execution;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.execution.PortalTest.ADA;
import static org.kingcobra.bft.internal.execution.PortalTest.BEN;
import static org.kingcobra.bft.internal.execution.PortalTest.COUNT;
import static org.kingcobra.bft.internal.execution.PortalTest.COUNTS;
import static org.kingcobra.bft.internal.execution.PortalTest.NEXT;
import static org.kingcobra.bft.internal.execution.PortalTest.PORTAL;
import static org.kingcobra.bft.testing.ServiceHarness.identity;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.admin.ClientRequests.ReplaceKey;
import org.kingcobra.bft.admin.Describe;
import org.kingcobra.bft.internal.execution.PortalTest.MyCount;
import org.kingcobra.bft.internal.execution.PortalTest.Remote;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.testing.LoopbackGroup;

/** A portal and a replaced key, with real threads and sockets. */
class PortalIT {
    private static final int USERS = 200;

    @Test
    void aNetworkedPortalOpensNoSocketForAUser(@TempDir Path folder) throws Exception {
        try (LoopbackGroup group = LoopbackGroup.in(folder).start(COUNTS).awaitReady()) {
            Client portal = group.client(PORTAL);
            long before = openDescriptors();
            serveUsers(portal);
            // The replicas of this process may open a few files. A connection for each user would take eight
            // descriptors.
            assertTrue(openDescriptors() - before < USERS / 10);
            replaceKey(group::client);
        }
    }

    @Test
    void anEmbeddedPortalServesUsersAlsoAfterARestart(@TempDir Path folder) {
        GroupOptions options = GroupOptions.in(folder);
        try (ReplicaGroup group = Replicas.embedded(4, options, COUNTS)) {
            serveUsers(group.client(PORTAL));
            replaceKey(group::client);
        }
        Client next;
        try (ReplicaGroup group = Replicas.embedded(4, options, COUNTS)) {
            next = group.client(NEXT);
            assertEquals(3, group.client(PORTAL).as(NEXT).call(COUNT));
        }
        assertEquals(ADA.id(), next.id());
    }

    private static long openDescriptors() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getOpenFileDescriptorCount()
                : 0;
    }

    /** All others are served while Ada's signer hangs, and after Ben's has failed. */
    private static void serveUsers(Client portal) {
        CompletableFuture<Boolean> isSigning = new CompletableFuture<>();
        CompletableFuture<Boolean> maySign = new CompletableFuture<>();
        CompletableFuture<Long> slow = CompletableFuture.supplyAsync(() -> portal.as(new Remote(ADA, () -> {
                    isSigning.complete(true);
                    maySign.join();
                }))
                .call(COUNT));
        isSigning.join();
        Client ben = portal.as(new Remote(BEN, () -> {
            throw new IllegalStateException("the key store is down");
        }));
        assertThrows(NotSentException.class, () -> ben.call(COUNT));
        ben.close();

        List<Client> users = IntStream.range(0, USERS)
                .mapToObj(i -> portal.as(identity("user " + i)))
                .toList();
        for (Request<Long> request : List.of(COUNT, new MyCount())) {
            List<CompletableFuture<Answer<Long>>> answers =
                    users.stream().map(user -> user.submit(request)).toList();
            answers.forEach(answer -> assertEquals(1, answer.join().orThrow()));
        }
        maySign.complete(true);
        assertEquals(1, slow.join());
        assertEquals(2, portal.as(ADA).receipt(COUNT).answer().orThrow());
        assertEquals(2, portal.as(ADA).receipt(new MyCount()).answer().orThrow());
        assertEquals(
                Describe.ask(portal).entries(), Describe.ask(portal.as(ADA)).entries());
    }

    private static void replaceKey(Function<Identity, Client> connect) {
        Client old = connect.apply(ADA);
        Client early = connect.apply(NEXT);
        assertEquals(NEXT.id(), early.id());
        old.call(ReplaceKey.signedBy(NEXT, old.groupId(), old.id()));
        await().atMost(LoopbackGroup.WAIT).until(early::id, ADA.id()::equals);
        // The replicas have checked their connections by now, and the old key still gets answers.
        assertTrue(assertThrows(RefusedException.class, () -> old.call(new MyCount()))
                .is(CoreStatus.CLIENT_NOT_PERMITTED));

        Client late = connect.apply(NEXT);
        late.close();
        assertEquals(List.of(ADA.id(), NEXT.id()), List.of(late.id(), late.key()));
    }
}
