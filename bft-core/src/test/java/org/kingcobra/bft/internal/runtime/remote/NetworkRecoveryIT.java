package org.kingcobra.bft.internal.runtime.remote;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;
import static org.kingcobra.bft.internal.runtime.remote.ChronicleGroup.append;
import static org.kingcobra.bft.internal.runtime.remote.ChronicleGroup.await;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.ReplicaServer;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.contract.Chronicle;
import org.kingcobra.bft.internal.contract.ContractGroup;
import org.kingcobra.bft.internal.contract.ContractSupport;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Vote;
import org.kingcobra.bft.internal.node.replica.ReplicaNode;
import org.kingcobra.bft.membership.ClientPolicy;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.status.ReplicaFault;
import org.kingcobra.testing.FreeAddresses;
import org.kingcobra.testing.LoopbackGroup;

/** Replicas on the network start in any order, and come back by themselves. */
class NetworkRecoveryIT {
    @Test
    void aLateReplicaBootsFirstButAWipedOneRejoinsAndAllOutliveACrash(@TempDir Path folder) throws Exception {
        var unusedScheme = Ed25519.fastest(); // Its provider starts a thread of its own.
        List<Thread> before = ContractSupport.threads();
        try (ChronicleGroup group = new ChronicleGroup(folder, 4)) {
            group.mounts.add(Chronicle.EVENTS);
            group.startWithout(3);
            Client client = group.client(Identities.generate());
            List<String> events = new CopyOnWriteArrayList<>();
            var _ = client.on(Chronicle.Appended.class, event -> events.add(event.text()));
            assertEquals(0, append(client, "three"));
            group.start(3);
            assertEquals(false, group.server(3).endpoint.replica.inspectNode(ReplicaNode::isLaterIncarnation));

            group.wipe(0);
            assertEquals(1, append(client, "leader lost"));
            assertEquals(
                    Optional.empty(),
                    Clients.status(group.config, LoopbackGroup.WAIT)
                            .replicas()
                            .get(0)
                            .health());
            group.start(0);
            assertEquals(true, group.server(0).endpoint.replica.inspectNode(ReplicaNode::isLaterIncarnation));
            await(() -> events.equals(List.of("three", "leader lost")));

            IntStream.range(0, 4).forEach(replicaId -> group.server(replicaId).crash());
            CompletableFuture<Reply> pending = untyped(client).submit(Chronicle.TAG, Chronicle.line("pending"));
            group.start(0, 1, 3);
            assertEquals("2", pending.join().text());
            assertEquals(
                    "3", untyped(client).read(Chronicle.TAG, ByteString.EMPTY).text());
            await(() -> append(client, "later") > 0 && events.contains("later"));
            assertEquals(List.of("three", "leader lost", "pending", "later"), events.subList(0, 4));
            assertEquals(List.of(), client.faults());
            assertOnlyProofIsListed(group, client);
        }
        ContractSupport.assertNoThreadBeside(before);
    }

    private static void assertOnlyProofIsListed(ChronicleGroup group, Client client) {
        reportEquivocation(group, 0, 2, ContractGroup.replica(0));
        reportEquivocation(group, 1, 3, ContractGroup.replica(3));
        await(() -> !client.faults().isEmpty());
        assertTrue(append(client, "served") > 0);
        assertEquals(
                List.of(3), client.faults().stream().map(ReplicaFault::replica).toList());
    }

    private static void reportEquivocation(ChronicleGroup group, int reporter, int accused, Identity signer) {
        List<ClientId> keys = new ArrayList<>(group.config.genesis().replicas());
        Collections.swap(keys, accused, keys.indexOf(signer.id()));
        Membership claimed = new Membership(group.config.genesis().groupId(), 0, keys, Ed25519.fastest());
        Function<Digest, Vote> vote =
                digest -> claimed.sign(accused, signer, SignedKind.WRITE, claimed.slot(0, 1), digest);
        Evidence evidence = new Evidence.Equivocation(vote.apply(Digest.ZERO), vote.apply(claimed.group()));
        group.server(reporter).endpoint.replica.peerLog().report(evidence, claimed);
    }

    @Test
    void aReplicaThatWasRemovedWhileItWasDownExitsAfterItsRestart(@TempDir Path folder) throws InterruptedException {
        try (ChronicleGroup group = new ChronicleGroup(folder, 4)) {
            group.start(0, 1, 2, 3);
            Client client = group.client(ChronicleGroup.AUTHORITY);
            group.crash(3);
            assertEquals(
                    List.of(0, 1, 2), new GroupAuthority(client).remove(3, true).voters());
            while (IntStream.range(0, 3)
                    .anyMatch(peer -> group.server(peer).endpoint.routes().containsKey(3))) {
                append(client, "towards the next checkpoint");
            }

            ReplicaServer removed = group.join(3, ChronicleGroup.options(3));
            await(() -> !removed.status().running());
            assertEquals(Optional.empty(), removed.awaitStop());
        }
    }

    @Test
    void clientsFollowTheGroupToAnotherKeyAndAddressOnceThatAddressWorks(@TempDir Path folder)
            throws InterruptedException {
        try (ChronicleGroup group = new ChronicleGroup(folder, 1)) {
            group.mounts.add(Chronicle.EVENTS);
            group.start(0);
            Client client = group.client(ChronicleGroup.AUTHORITY);
            GroupAuthority authority = new GroupAuthority(client);
            Address elsewhere = FreeAddresses.next();
            assertEquals(0, append(client, "before"));
            var unusedLearner = authority.add(
                    5, ContractGroup.replica(5).id(), FreeAddresses.next().toString());
            ReplicaServer learner = group.join(5, ChronicleGroup.options(5).withListen(elsewhere));
            await(() -> Clients.status(group.config, LoopbackGroup.WAIT).isUnreachable(5));
            assertEquals(List.of(0), authority.configuration().voters(), "a wrong address gets no vote");
            var unusedMove = authority.move(5, elsewhere.toString());
            assertTrue(learner.awaitReady(LoopbackGroup.WAIT));
            assertEquals(List.of(5), authority.remove(0, true).voters());
            await(() -> !ContractSupport.agreedTime(client).isEmpty()
                    && !group.server(0).status().running());
            assertEquals(Optional.empty(), group.server(0).awaitStop());
            Path file = folder.resolve(GroupConfig.FILE_NAME);
            group.config.withChain(authority.chain(group.config.genesis())).save(file);
            assertEquals(
                    authority.configuration(), GroupConfig.load(file).chain().newest());
            try (Client pinned = group.client(GroupConfig.load(file), Identities.generate())) {
                assertEquals(
                        "1",
                        untyped(pinned).read(Chronicle.TAG, ByteString.EMPTY).text(),
                        "only its chain has the address");
            }
            Identity lateKey = Identities.generate();
            try (Client late =
                    Clients.connect(group.config.withAddresses(Map.of(5, elsewhere)), lateKey, LoopbackGroup.PATIENT)) {
                assertEquals(1, append(late, "after"));
                List<String> events = new CopyOnWriteArrayList<>();
                authority.permit(lateKey);
                authority.serve(ClientPolicy.LISTED);
                assertEquals(2, append(client, "earlier"));
                var _ = late.on(Chronicle.Appended.class, event -> events.add(event.text()));
                assertEquals(3, append(client, "public"));
                await(() -> events.equals(List.of("public")));
                authority.revoke(lateKey.id());
                assertThrows(RuntimeException.class, () -> late.on(Chronicle.Appended.class, event -> {}));
            }
        }
    }
}
