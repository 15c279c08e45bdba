package org.kingcobra.bft.internal.runtime.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.testing.FileTrees.copy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.admin.Backups;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.internal.runtime.ReplicaSetup;
import org.kingcobra.bft.internal.runtime.remote.ChronicleGroup;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.status.ReplicaMetrics;
import org.kingcobra.testing.ShareOfTries;

/** An application with an embedded group in a folder starts another release. */
class RedeployTest {
    private static final Identity APPLICATION = Identities.wellKnown("application");
    private static final Identity ADMIN = Identities.wellKnown("admin");

    record ChargeFee(int people) implements Command<Answer.Done> {}

    record Refund(long amount) implements Command<Long> {}

    record Balance() implements Query<Long> {}

    enum Rejected {
        NOBODY
    }

    @TempDir
    Path folder;

    private static Mount release(long fee, boolean checksPeople) {
        return Services.mount("wallet", service -> {
            ServiceCell<Long> balance = service.cell("balance", Long.class, 100L);
            service.action(ChargeFee.class, (charge, call) -> {
                call.require(!checksPeople || charge.people() > 0, Rejected.NOBODY);
                balance.update(old -> old - fee / charge.people());
            });
            service.governed().command(Refund.class, (refund, call) -> balance.update(old -> old + refund.amount()));
            service.query(Balance.class, query -> balance.get());
            return service;
        });
    }

    /** Large envelopes give a short checkpoint interval. No clock reading follows a command and flushes its log. */
    private GroupOptions in(String name) {
        return GroupOptions.in(folder.resolve(name))
                .withSettings(GroupOptions.EngineSettings.DEFAULT.withEnvelopeBytesMax(16 << 20))
                .withClockPeriod(Duration.ZERO);
    }

    private static long balanceAfter(GroupOptions options, Mount release, ChargeFee... fees) {
        try (ReplicaGroup group = Replicas.embedded(ShareOfTries.of(4), options, release);
                Client client = group.client(APPLICATION)) {
            Stream.of(fees).forEach(fee -> client.submit(fee).join());
            return client.call(new Balance());
        }
    }

    @Test
    @Tag("scaled")
    void afterACleanStopAChangedHandlerNeedsNoVersionAndChangesOnlyTheFuture() {
        assertEquals(80, balanceAfter(in("group"), release(20, false), new ChargeFee(1), new ChargeFee(0)));
        assertEquals(70, balanceAfter(in("group"), release(10, true), new ChargeFee(1), new ChargeFee(0)));
        assertEquals(70, balanceAfter(in("group"), release(20, false)));
    }

    @Test
    @Tag("full")
    void aKillJustAfterAnAnswerLetsNoReleaseChangeItAndTheAdviceLeadsToARunningGroup() throws IOException {
        try (ReplicaGroup group = Replicas.embedded(1, in("group"), release(20, false));
                Client client = group.client(APPLICATION)) {
            client.call(new ChargeFee(1));
            ((EmbeddedGroup) group)
                    .replicas()
                    .get(0)
                    // A copy of the files holds what a killed process would leave.
                    .inspectNode(node -> copy(folder.resolve("group"), folder.resolve("killed")));
        }

        String refusal = String.valueOf(assertThrows(
                        GroupStartException.class, () -> Replicas.embedded(1, in("killed"), release(10, true)))
                .getMessage());
        assertTrue(refusal.contains("store different values than before for ChargeFee."), refusal);
        assertTrue(refusal.contains("start the release that ran last, stop it cleanly"), refusal);

        Replicas.embedded(1, in("killed"), release(20, false)).close();
        try (ReplicaGroup group = Replicas.embedded(1, in("killed"), release(10, true))) {
            assertEquals(80, group.client(APPLICATION).call(new Balance()));
        }
    }

    @Test
    @Tag("full")
    void aRecoveryRefusesAReleaseThatStoresOtherValues() throws Exception {
        try (ReplicaGroup group = Replicas.embedded(1, in("group"), release(20, true))) {
            group.client(APPLICATION).call(new ChargeFee(1));
            Backups.take(group, folder.resolve("backup"));
            group.client(APPLICATION).call(new ChargeFee(1));
            group.crash(0);
        }
        Path from = folder.resolve("group");
        assertEquals(
                List.of(),
                Backups.recover(from, 1, in("equal"), release(20, true)).warnings());
        assertThrows(IOException.class, () -> Backups.recover(from, 1, in("changed"), release(10, true)));
        assertLinesMatch(
                List.of(".*stored other values.*"),
                Backups.recoverWithDifferentResults(from, 1, in("changed"), release(10, true))
                        .warnings());

        Backups.recover(folder.resolve("backup"), 1, in("restored"), release(10, true));
        try (ReplicaGroup group = Replicas.embedded(1, in("restored"), release(10, true))) {
            assertEquals(80, group.client(APPLICATION).call(new Balance()), "a backup replays nothing");
        }
    }

    @Test
    @Tag("full")
    void theAuthorityOutlastsARestartAKeyRotationAndARecovery() throws IOException {
        Mount wallet = release(20, true);
        Identity next = Identities.wellKnown("next admin");
        GroupOptions options = in("group").withAuthority(ADMIN.id());
        try (ReplicaGroup group = Replicas.embedded(4, options.withClockPeriod(Duration.ofMillis(50)), wallet)) {
            GroupAuthority authority = new GroupAuthority(group.client(ADMIN));
            assertEquals(101, authority.call(new Refund(1)));
            assertThrows(UnsupportedOperationException.class, () -> authority.remove(3, /* mayLowerF= */ true));
            authority.transferTo(
                    Authority.of(next.id()),
                    GroupAuthority.proveKey(group.genesis().groupId(), next));
        }
        try (ReplicaGroup group = Replicas.embedded(4, options, wallet)) {
            assertThrows(RefusedException.class, () -> group.client(ADMIN).call(new Refund(1)));
            assertEquals(102, group.client(next).call(new Refund(1)));
        }
        assertThrows(
                GroupStartException.class, () -> Replicas.embedded(4, options.withAuthority(APPLICATION.id()), wallet));

        assertThrows(IOException.class, () -> Backups.recover(folder.resolve("group"), 1, in("new"), wallet));
        Backups.recover(folder.resolve("group"), 1, in("new").withAuthority(next.id()), wallet);
        try (ReplicaGroup group = Replicas.embedded(1, in("new"), wallet)) {
            assertEquals(103, group.client(next).call(new Refund(1)));
        }
    }

    @Test
    @Tag("full")
    void replicasWhoseHotfixStoresOtherValuesAreNotReady() {
        try (ReplicaGroup group = Replicas.embedded(4, in("group"), release(20, true));
                Client client = group.client(APPLICATION)) {
            for (int replica = 2; replica < 4; replica++) {
                group.crash(replica);
                group.restart(replica, release(10, true));
            }
            while (group.status(0).sequence()
                    < ReplicaSetup.rulesForThisHeap(in("group"), 4).checkpointInterval()) {
                client.call(new ChargeFee(1));
            }
            ChronicleGroup.await(() -> IntStream.range(0, 4)
                    .allMatch(replica -> group.metrics(replica).health() == ReplicaMetrics.Health.SPLIT));
        }
    }
}
