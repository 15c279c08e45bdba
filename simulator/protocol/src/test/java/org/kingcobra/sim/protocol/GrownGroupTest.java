package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.internal.event.SimEvent.Started;
import org.kingcobra.sim.internal.group.ClientPace;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.scenario.Scenario.Deployment;
import org.kingcobra.sim.workload.Workloads;

/** A group that has grown from four replicas to seven. A simulated replica always starts with the genesis alone. */
class GrownGroupTest {
    private static final int REPLICAS = 7;
    private static final long SECOND_MICROS = 1_000_000;
    private static final OrderSettings SETTINGS =
            OrderSettings.DEFAULT.withWindow(2, 4).withDeferralBytesMax(0);

    private final SimGroup group = new SimGroup(
            1,
            new SimGroup.Shape(
                    REPLICAS,
                    Workloads.named("counter"),
                    new Size(1, 1_000, 1),
                    ClientPace.of(SECOND_MICROS / 10, SETTINGS),
                    SETTINGS,
                    Deployment.PLAIN.withSpareReplicas(3)));

    private Configuration newest() {
        return group.identities().membership().chain().newest();
    }

    /** Returns the highest executed sequence afterwards. */
    private long pass(int seconds) {
        group.settle(group.nowMicros() + seconds * SECOND_MICROS);
        return group.progress().highestExecuted();
    }

    private void add(int replicaId) {
        Identity authority = group.identities().authority();
        RequestedOperation command = new RequestedOperation(
                AuthorityCommands.TAG,
                AuthorityCommands.add(
                                replicaId, group.identities().replica(replicaId).id(), "host:" + replicaId)
                        .in(newest().number()));
        group.machines().switchOn(replicaId, DiskOutcome.SYNCED_PREFIX);
        group.transport()
                .broadcast(
                        REPLICAS,
                        new SimMessage.Request(
                                new EnvelopeSigner(group.identities().groupId(), authority)
                                        .sign(replicaId, replicaId, List.of(command))));
        pass(5);
    }

    /** In jgroups-raft 1.1.4, two of five members confirm a write after such a restart. */
    @Test
    @Tag("full")
    void theFourFirstReplicasDecideNothingAfterARestartFromTheirSnapshots() {
        group.start();
        IntStream.range(4, REPLICAS).forEach(this::add);
        assertEquals(REPLICAS, newest().voters().size());
        List<Long> restoredConfigurations = new ArrayList<>();
        group.log().observe(event -> {
            if (event instanceof Started started) {
                restoredConfigurations.add(Membership.configurationOf(
                        started.incarnation().roster().membership()));
            }
        });

        IntStream.range(0, REPLICAS).forEach(group.machines()::crash);
        IntStream.range(0, 4).forEach(replicaId -> group.machines().restart(replicaId, DiskOutcome.SYNCED_PREFIX));

        long replayed = pass(1);
        assertEquals(replayed, pass(10));
        assertEquals(
                List.of(newest().number()),
                restoredConfigurations.stream().distinct().toList());
        group.machines().restart(4, DiskOutcome.SYNCED_PREFIX);
        assertTrue(pass(20) > replayed, "five replicas are a quorum");
    }
}
