package org.kingcobra.sim.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.kingcobra.bft.internal.message.Routing;
import org.kingcobra.bft.internal.node.replica.ReplicaNode;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.status.ReplicaFault;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.fault.LinkPolicy;
import org.kingcobra.sim.fault.TimeSpan;
import org.kingcobra.sim.internal.event.Observer;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Answered;
import org.kingcobra.sim.internal.event.SimEvent.Blamed;
import org.kingcobra.sim.internal.event.SimEvent.Sent;
import org.kingcobra.sim.internal.event.SimEvent.Signed;
import org.kingcobra.sim.internal.group.ClientPace;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.internal.script.ByzantineReplicas;
import org.kingcobra.sim.internal.script.RunChecks;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.scenario.Scenario.Deployment;
import org.kingcobra.sim.workload.Workloads;

/** Clients send to the leader and hear f+1 replicas (rule 23). These tests count messages and virtual time. */
class RoutingScenariosTest {
    private static final OrderSettings SETTINGS = OrderSettings.DEFAULT;
    private static final int CLIENTS = 2;
    private static final int OPERATIONS = 50;

    /** Long links, so that disks and processors hardly count. */
    private static final long HOP_MICROS = 5_000;

    /** Request, PROPOSE, WRITE, ACCEPT and answer. */
    private static final long OPERATION_MICROS = 5 * HOP_MICROS;

    private static final long FAULT_MICROS = 10 * OPERATION_MICROS;
    private static final long HOUR_MICROS = 3_600_000_000L;

    private final SimGroup group = new SimGroup(
            5,
            new SimGroup.Shape(
                    4,
                    Workloads.named("counter"),
                    new Size(CLIENTS, OPERATIONS, 1),
                    new ClientPace(0, 2 * SETTINGS.leaderTimeoutMicros(), HOUR_MICROS, 1, 1),
                    SETTINGS,
                    Deployment.PLAIN));
    private final RunChecks checks = new RunChecks(group);
    private final Map<OperationId, Long> sentMicros = new LinkedHashMap<>();
    private final List<Routing> routings = new ArrayList<>();
    private final Multiset<ByteString> requests = LinkedHashMultiset.create();
    private final List<ReplicaFault> blamed = new ArrayList<>();
    private long clientMessages;
    private long longestMicros;

    RoutingScenariosTest() {
        group.network().setPolicy(new LinkPolicy(HOP_MICROS, 0, 0, 0, 0));
        group.log().observe(checks);
        group.log().observe(new Observer() {
            @Override
            public void on(SimEvent event) {
                switch (event) {
                    case Signed signed -> onSigned(signed);
                    case Answered answered ->
                        longestMicros = Math.max(
                                longestMicros, answered.atMicros() - sentMicros.getOrDefault(answered.first(), 0L));
                    case Sent sent -> onSent(sent);
                    case Blamed blamedEvent -> blamed.add(blamedEvent.fault());
                    default -> {}
                }
            }

            private void onSigned(Signed event) {
                sentMicros.put(event.envelope().operationId(0), event.atMicros());
                Routing.of(event.envelope().bytes()).ifPresent(routings::add);
            }

            private void onSent(Sent event) {
                clientMessages += group.isReplica(event.from()) && group.isReplica(event.to()) ? 0 : 1;
                if (event.message() instanceof SimMessage.Request request && !group.isReplica(event.from())) {
                    requests.add(request.bytes());
                }
            }
        });
    }

    private void run() {
        assertTrue(group.run(HOUR_MICROS), group::toString);
        group.settle(group.nowMicros() + 2 * SETTINGS.leaderTimeoutMicros());
        checks.end();
        assertEquals(List.of(), group.log().violations());
    }

    private void misbehave(int replica, Behavior behavior) {
        group.faultBudget().setByzantine(replica);
        new ByzantineReplicas(group).misbehave(replica, behavior, FAULT_MICROS, TimeSpan.EVER_MICROS);
    }

    private void assertMostEnvelopesWentToTheLeaderAlone() {
        long alone = requests.entrySet().stream()
                .filter(sent -> sent.getCount() == 1)
                .count();
        assertTrue(alone >= 0.85 * routings.size(), alone + " of " + routings.size());
    }

    private void assertNoOperationTook(long micros) {
        assertTrue(longestMicros < micros, "the longest operation took " + longestMicros + " us");
    }

    @Test
    void anEnvelopeCostsAboutThreeMessagesAndTheReplicasAnswerInTurn() {
        run();

        assertTrue(clientMessages < 3.5 * routings.size(), clientMessages + " for " + routings.size());
        IntStream.range(0, 4).forEach(replica -> {
            long named =
                    routings.stream().filter(routing -> routing.names(replica)).count();
            assertEquals(0.5, (double) named / routings.size(), 0.05, "the share of replica " + replica);
        });
    }

    /** All messages count, also votes and each client's first envelope, which goes to all. */
    @Test
    @Tag("full")
    void anOperationOfSixtyFourClientsCostsAtMostFiveMessages() {
        int operations = 40;
        SimGroup busy = new SimGroup(
                5,
                new SimGroup.Shape(
                        4,
                        Workloads.named("counter"),
                        new Size(64, operations, 1),
                        new ClientPace(0, 2 * SETTINGS.leaderTimeoutMicros(), HOUR_MICROS, 1, 1),
                        SETTINGS,
                        Deployment.PLAIN));
        long[] messages = {0};
        busy.transport().afterSending((from, message) -> messages[0]++);

        assertTrue(busy.run(HOUR_MICROS), busy::toString);

        double each = (double) messages[0] / (64 * operations);
        System.out.printf("%.2f messages an operation%n", each);
        assertTrue(each <= 5, each + " messages an operation");
    }

    @Test
    void aReplicaThatBeginsToAnswerFalselyIsNamedAlthoughOnlyTwoAnswerAtFirst() {
        misbehave(3, Behavior.FALSE_REPLIES);

        run();

        ReplicaFault first = blamed.get(0);
        long askedMicros = sentMicros.getOrDefault(first.operation().orElseThrow(), Long.MAX_VALUE);
        assertTrue(blamed.stream()
                .anyMatch(fault -> fault.operation().equals(first.operation())
                        && fault.kind() == ReplicaFault.Kind.CONTRADICTS_ITS_BATCH));
        assertTrue(blamed.stream().allMatch(fault -> fault.replica() == 3));
        assertTrue(askedMicros < FAULT_MICROS + 2 * OPERATION_MICROS, "first named for an operation at " + askedMicros);
        assertMostEnvelopesWentToTheLeaderAlone();
    }

    @ParameterizedTest
    @Tag("full")
    @EnumSource(names = {"FALSE_HINTS", "SILENT_REPLIER", "UNSIGNED_REPLIES"})
    void aFaultyFollowerNeitherSteersNorSlowsTheClients(Behavior behavior) {
        misbehave(2, behavior);

        run();

        assertMostEnvelopesWentToTheLeaderAlone();
        assertTrue(routings.stream().filter(Routing::isToLeader).allMatch(routing -> routing.leader() == 0));
        assertNoOperationTook(4 * OPERATION_MICROS);
        assertEquals(List.of(), blamed);
    }

    @ParameterizedTest
    @Tag("full")
    @EnumSource(names = {"FALSE_HINTS", "DROPS_REQUESTS"})
    void aLeaderThatRedirectsOrDropsRequestsCausesNoRetry(Behavior behavior) {
        misbehave(0, behavior);

        run();

        assertNoOperationTook(SETTINGS.leaderTimeoutMicros());
    }

    /** The change itself takes the leader's STOP, the others' STOPs, STOPDATA and SYNC. An operation that it interrupts starts again. */
    @Test
    void aHandOverCostsNoMoreThanTheLeaderChange() {
        group.after(FAULT_MICROS, () -> group.replica(0).handle(ReplicaNode::handOver));

        run();

        assertEquals(1, routings.get(routings.size() - 1).leader());
        assertMostEnvelopesWentToTheLeaderAlone();
        assertNoOperationTook(2 * OPERATION_MICROS + 4 * HOP_MICROS);
    }
}
