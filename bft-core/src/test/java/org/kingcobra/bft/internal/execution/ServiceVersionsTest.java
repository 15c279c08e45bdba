package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.AUTHORITY;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.CHECK;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.GENESIS;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.KEYS;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.expect;
import static org.kingcobra.bft.internal.execution.Shop.BILLING;
import static org.kingcobra.bft.internal.execution.Shop.NEW;
import static org.kingcobra.bft.internal.execution.Shop.OLD;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.StateMachine;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.execution.governance.ServiceRange;
import org.kingcobra.bft.internal.execution.governance.ServiceSchema;
import org.kingcobra.bft.internal.execution.governance.ServiceVersions;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.node.client.EnvelopeAnswer;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.util.wire.AnnouncementProto;
import org.kingcobra.bft.internal.util.wire.CoreCommandProto;
import org.kingcobra.bft.internal.util.wire.ServiceProto;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.status.ServiceStatus;
import org.kingcobra.bft.testing.ServiceHarness;

/** The rules by which a group switches the versions of its services. The executor under test has the newest release. */
class ServiceVersionsTest {
    private static final Identity CLIENT = ServiceHarness.identity("client");

    private final GovernedExecutor group = new GovernedExecutor();

    ServiceVersionsTest() {
        group.executor = newExecutor(NEW, BILLING);
    }

    private static BatchExecutor newExecutor(Mount... mounts) {
        return new BatchExecutor(
                GENESIS,
                CHECK,
                List.of(mounts),
                ExecutorOptions.upgradable(new ExecutionLimits(GovernedExecutor.WINDOW, 10))
                        .build());
    }

    private Reply announce(int replicaId, Mount... mounts) {
        return group.order(KEYS.get(replicaId), newExecutor(mounts).announcement());
    }

    private void announce(List<Integer> replicaIds, Mount... mounts) {
        replicaIds.forEach(replicaId -> announce(replicaId, mounts).orThrow());
    }

    private void beginWithTheOldRelease() {
        announce(List.of(0, 1, 2, 3), OLD);
    }

    private ByteString command(int tag, String words) {
        return group.envelope(CLIENT, tag, ByteString.copyFromUtf8(words));
    }

    private Reply send(int tag, String words) {
        return group.order(command(tag, words));
    }

    private Reply order(int tag, int version) {
        return group.order(AUTHORITY, AuthorityCommands.upgrade(tag, version));
    }

    private ServiceStatus shop() {
        return group.executor.state().services().get(0);
    }

    private List<Reply> orderTogether(ByteString... envelopes) {
        List<byte[]> batch =
                List.of(envelopes).stream().map(ByteString::toByteArray).toList();
        return group
                .executor
                .apply(DecidedBatch.wrapping(group.executor.state().sequence() + 1, batch))
                .leaves()
                .stream()
                .map(answer -> EnvelopeAnswer.parse(answer.leaf())
                        .orElseThrow()
                        .replies()
                        .get(0))
                .toList();
    }

    private BatchExecutor restored(Mount... mounts) throws MalformedStateException {
        BatchExecutor other = newExecutor(mounts);
        other.restore(group.executor.snapshot());
        assertEquals(group.executor.snapshot(), other.snapshot());
        return other;
    }

    private static void assertIncompatible(String reason, Executable action) {
        String message = String.valueOf(
                assertThrows(IncompatibleServicesException.class, action).getMessage());
        assertTrue(message.contains(reason), message);
    }

    @Test
    void theFirstServicesAreThoseOnWhichAQuorumAgreesInItsNewestVersion() {
        announce(3, BILLING).orThrow();
        announce(List.of(0, 1), NEW);
        expect(CoreStatus.UNKNOWN_SERVICE, send(Shop.TAG, "add"));
        announce(2, NEW).orThrow();
        assertEquals("1", send(Shop.TAG, "add").text());
        assertEquals(
                List.of(2, 0),
                group.executor.state().services().stream()
                        .map(ServiceStatus::activeVersion)
                        .toList());
    }

    @Test
    void aGroupThatBeginsWithMixedReleasesKeepsTheOldOne() throws MalformedStateException {
        announce(3, OLD).orThrow();
        announce(List.of(0, 1, 2), NEW);
        send(Shop.TAG, "add").orThrow();
        assertEquals(1, restored(OLD).state().services().get(0).activeVersion());
    }

    @Test
    void foundersWithDifferentOldestVersionsRunTheNewestThatTheyShare() {
        announce(0, NEW.withVersions(2, 2)).orThrow();
        announce(1, NEW.withVersions(1, 9)).orThrow();
        announce(3, OLD).orThrow();
        assertFalse(group.executor.state().hasServices());
        announce(2, NEW).orThrow();
        assertEquals(2, shop().activeVersion());
    }

    /** In the second case each correct release is ahead in one service, so no announcement names the shared versions. */
    @Test
    void aFaultyFounderCannotKeepAQuorumOfCorrectOnesFromStarting() {
        Mount other = BILLING.withConfiguration(ByteString.copyFromUtf8("other"));
        for (Mount billing : List.of(BILLING, BILLING.withVersions(1, 2))) {
            GovernedExecutor bootstrapped = new GovernedExecutor();
            bootstrapped.executor = newExecutor(NEW, BILLING);
            bootstrapped
                    .order(KEYS.get(3), newExecutor(NEW, other).announcement())
                    .orThrow();
            bootstrapped
                    .order(KEYS.get(0), newExecutor(NEW, BILLING).announcement())
                    .orThrow();
            bootstrapped
                    .order(KEYS.get(1), newExecutor(NEW, BILLING).announcement())
                    .orThrow();
            assertFalse(bootstrapped.executor.state().hasServices());
            bootstrapped
                    .order(KEYS.get(2), newExecutor(OLD, billing).announcement())
                    .orThrow();
            assertEquals(
                    List.of(1, 1),
                    bootstrapped.executor.state().services().stream()
                            .map(ServiceStatus::activeVersion)
                            .toList());
        }
    }

    @Test
    void foundersThatDisagreeNameTheSetting() {
        IntFunction<Mount> fee = cents -> Services.mount("till", service -> service.setting("fee", cents));
        group.executor = newExecutor(fee.apply(1));
        announce(List.of(0, 1), fee.apply(1));
        announce(List.of(2, 3), fee.apply(2));
        assertFalse(group.executor.state().hasServices());
        List<String> differences = group.executor.state().differencesFromFounders();
        assertEquals(2, differences.size());
        assertTrue(
                differences.get(0).matches("replica 2 runs .* till, .* differs in the setting fee .*"),
                differences.get(0));
    }

    @Test
    void oneAnnouncerCannotGiveAVersionTheCollectionsOfTheNext() throws MalformedStateException {
        announce(List.of(0, 1), NEW);
        announce(3, NEW.withVersions(1, 1)).orThrow();
        assertEquals(1, restored(OLD).state().services().get(0).activeVersion());
    }

    @Test
    void aVersionComesIntoForceWithTheBatchAfterTheLastVotersAnnouncement() {
        beginWithTheOldRelease();
        announce(List.of(0, 1, 3), NEW);
        assertEquals(List.of(2), shop().awaitedVoters());
        ByteString last =
                group.envelope(KEYS.get(2), CoreRequests.TAG, newExecutor(NEW).announcement());
        expect(
                CoreStatus.MALFORMED_COMMAND,
                orderTogether(last, command(Shop.TAG, "price")).get(1));
        assertEquals(
                new ServiceStatus(
                        Shop.TAG, "shop", 1, 2, 2, group.executor.state().sequence() + 1, List.of()),
                shop());
        assertEquals("1", send(Shop.TAG, "price").text());
    }

    @Test
    void readsAndAgreedTimeSeeTheActiveVersion() {
        beginWithTheOldRelease();
        List.of(0, 1).forEach(replicaId -> group.order(KEYS.get(replicaId), CoreCommands.clockReading(5)));
        assertEquals(
                "version 1 at 0",
                group.executor.state().read(Shop.TAG, ByteString.EMPTY).text());
        announce(List.of(0, 1, 2, 3), NEW);
        List.of(0, 1).forEach(replicaId -> group.order(KEYS.get(replicaId), CoreCommands.clockReading(7)));
        assertEquals(
                "version 2 at 7",
                group.executor.state().read(Shop.TAG, ByteString.EMPTY).text());
    }

    @Test
    void bothReleasesHaveEqualStatesUntilTheSwitchAndThenTheOldOneStops() throws MalformedStateException {
        beginWithTheOldRelease();
        announce(List.of(0, 1, 2), NEW, BILLING);
        BatchExecutor old = restored(OLD);
        for (ByteString envelope :
                List.of(command(Shop.TAG, "add"), command(Shop.TAG, "price"), command(BILLING.tag(), "add"))) {
            old.apply(DecidedBatch.wrapping(old.state().sequence() + 1, List.of(envelope.toByteArray())));
            group.order(envelope);
            assertEquals(group.executor.snapshot(), old.snapshot());
        }
        ByteString order = group.envelope(
                AUTHORITY,
                CoreRequests.TAG,
                AuthorityCommands.upgrade(Shop.TAG, 2).in(0));
        assertIncompatible(
                "version 2 of the service shop from batch " + (old.state().sequence() + 2)
                        + ", but this replica runs only version 1",
                () -> old.apply(DecidedBatch.wrapping(old.state().sequence() + 1, List.of(order.toByteArray()))));
    }

    @Test
    void aStateIsRestoredOnlyByMountsThatRunAllItsServices() throws MalformedStateException {
        beginWithTheOldRelease();
        assertIncompatible("runs only version 2", () -> restored(NEW.withVersions(2, 2)));
        assertIncompatible(
                "another configuration",
                () -> restored(OLD.withVersions(1, 1).withConfiguration(ByteString.copyFromUtf8("other"))));
        assertIncompatible(
                "collections [stock]",
                () -> restored(Mounts.of(Shop.TAG, "shop", space -> (command, context) -> Reply.DONE)));
        announce(List.of(0, 1, 2, 3), NEW, BILLING);
        send(Shop.TAG, "price").orThrow();
        assertIncompatible("runs only version 1", () -> restored(OLD, BILLING));
        assertIncompatible("does not mount it under tag 2", () -> restored(NEW));
        group.executor = restored(NEW.withVersions(2, 3), BILLING);
        assertEquals("2", send(Shop.TAG, "price").text());
    }

    @Test
    void aReplicaThatIsRolledBackHoldsTheSwitchUpAgain() {
        beginWithTheOldRelease();
        announce(List.of(0, 1, 2), NEW);
        announce(0, OLD).orThrow();
        announce(3, NEW).orThrow();
        assertEquals(List.of(1, List.of(0)), List.of(shop().activeVersion(), shop().awaitedVoters()));
    }

    @Test
    void aLeaderCannotBringBackARetractedAnnouncement() {
        beginWithTheOldRelease();
        announce(List.of(1, 2, 3), NEW);
        EnvelopeSigner signer = new EnvelopeSigner(GENESIS.groupId(), KEYS.get(0));
        ByteString withheld = signer.sign(
                100,
                100,
                List.of(new RequestedOperation(
                        CoreRequests.TAG, newExecutor(NEW).announcement())));
        group.order(signer.sign(
                        101,
                        100,
                        List.of(new RequestedOperation(
                                CoreRequests.TAG, newExecutor(OLD).announcement()))))
                .orThrow();
        expect(CoreStatus.UPGRADE_REFUSED, group.order(withheld));
        assertEquals(1, shop().activeVersion());
    }

    @Test
    void aVersionNeverGoesBack() {
        announce(List.of(0, 1, 2, 3), NEW);
        announce(List.of(0, 1, 2, 3), OLD);
        expect(CoreStatus.UPGRADE_REFUSED, order(Shop.TAG, 1));
        assertEquals(2, shop().activeVersion());
    }

    @Test
    void aFaultyReplicaCanHoldASwitchUpButCannotForceOne() {
        beginWithTheOldRelease();
        announce(0, NEW.withVersions(1, 99), BILLING).orThrow();
        expect(CoreStatus.UPGRADE_REFUSED, order(Shop.TAG, 2));
        announce(0, NEW.withVersions(99, 99)).orThrow();
        announce(List.of(1, 2, 3), NEW);
        assertEquals(List.of(0), shop().awaitedVoters());
        expect(CoreStatus.NOT_THE_AUTHORITY, group.order(KEYS.get(1), AuthorityCommands.upgrade(Shop.TAG, 2)));
        expect(CoreStatus.UPGRADE_REFUSED, order(Shop.TAG, 99));
        order(Shop.TAG, 2).orThrow();
        assertEquals(2, shop().activeVersion());
        order(Shop.TAG, 2).orThrow();
    }

    @Test
    void aFaultyReplicaCannotChooseWhatTheAuthorityAdds() {
        beginWithTheOldRelease();
        announce(0, OLD, Mounts.of(BILLING.tag(), "other", space -> Mounts.instantiate(BILLING, space)))
                .orThrow();
        announce(List.of(1, 2, 3), OLD, BILLING);
        expect(CoreStatus.UNKNOWN_SERVICE, send(BILLING.tag(), "add"));
        order(BILLING.tag(), 1).orThrow();
        assertEquals("1", send(BILLING.tag(), "add").text());
    }

    @Test
    void announcementsOfClientsAndMalformedOnesChangeNothing() {
        beginWithTheOldRelease();
        expect(CoreStatus.NOT_A_REPLICA, group.order(CLIENT, newExecutor(NEW).announcement()));
        ServiceProto valid =
                ServiceRange.of(OLD, List.of(), new ServiceSchema(List.of())).encode();
        for (List<ServiceProto> services : List.of(
                List.of(valid, valid),
                List.of(valid.toBuilder().setTag(0).build()),
                List.of(valid.toBuilder().setOldestVersion(-1).build()),
                List.of(valid.toBuilder().clearConfiguration().build()),
                List.of(valid.toBuilder()
                        .setName("x".repeat(ServiceVersions.ANNOUNCEMENT_BYTES_MAX))
                        .build()))) {
            CoreCommandProto command = CoreCommandProto.newBuilder()
                    .setAnnounce(AnnouncementProto.newBuilder().addAllServices(services))
                    .build();
            expect(CoreStatus.MALFORMED_COMMAND, group.order(KEYS.get(0), command.toByteString()));
        }
        assertEquals(List.of(0, 1, 2, 3), shop().awaitedVoters());
    }

    @Test
    void anOrderWaitsForEnoughKeysOfTheAuthority() {
        beginWithTheOldRelease();
        announce(List.of(1, 2, 3), NEW);
        group.change(AuthorityCommands.transferTo(new Authority(List.of(AUTHORITY.id(), CLIENT.id()), 2)));
        expect(CoreStatus.APPROVAL_RECORDED, order(Shop.TAG, 2));
        assertEquals(1, shop().activeVersion());
        group.order(CLIENT, AuthorityCommands.upgrade(Shop.TAG, 2)).orThrow();
        assertEquals(2, shop().activeVersion());
    }

    @Test
    void aNewKeyMustAnnounceForItself() {
        beginWithTheOldRelease();
        announce(List.of(0, 1, 3), NEW);
        group.rotate(3, 4);
        announce(2, NEW).orThrow();
        assertEquals(List.of(4), shop().awaitedVoters());
        assertTrue(group.executor.lacksAnnouncement(KEYS.get(3).id()));
        announce(4, NEW).orThrow();
        assertEquals(2, shop().activeVersion());
    }

    @Test
    void theRemovalOfTheLastOldVoterEndsTheWaitAndALearnerHoldsNothingUp() {
        beginWithTheOldRelease();
        group.change(AuthorityCommands.add(4, KEYS.get(4).id(), ""));
        announce(List.of(0, 1, 2), NEW);
        assertEquals(List.of(3), shop().awaitedVoters());
        group.change(AuthorityCommands.remove(3, true));
        assertEquals(2, shop().activeVersion());
        assertEquals(group.executor.state().membership().configuredAt(), shop().sinceSequence());
    }

    @Test
    void aCollectionWithoutANewVersionJoinsTheStateWhenItIsUsed() throws MalformedStateException {
        Mount gained = Mounts.of(Shop.TAG, "shop", space -> {
            var _ = Shop.adding(space, 1);
            var notes = space.map("notes", Codec.STRING, Codec.LONG);
            return (command, context) -> {
                notes.put("tea", 1L);
                return Reply.DONE;
            };
        });
        beginWithTheOldRelease();
        group.executor = restored(gained);
        assertFalse(group.executor.snapshot().byCollection().containsKey("shop/notes"));
        send(Shop.TAG, "note").orThrow();
        assertTrue(restored(gained).snapshot().byCollection().containsKey("shop/notes"));
        assertThrows(MalformedStateException.class, () -> restored(OLD));
    }

    @Test
    void aCollectionCannotBeDeclaredByACommandNorChosenByTheVersion() throws MalformedStateException {
        Mount late = Mounts.of(Shop.TAG, "shop", space -> (command, context) -> {
            space.map("late", Codec.STRING, Codec.LONG).put("tea", 1L);
            return Reply.DONE;
        });
        group.executor = newExecutor(late);
        announce(List.of(0, 1, 2), late);
        expect(CoreStatus.SERVICE_FAILED, send(Shop.TAG, "switch"));
        restored(late);
        assertThrows(
                IllegalStateException.class,
                () -> newExecutor(Mounts.of(Shop.TAG, "shop", space -> Shop.adding(space, space.version()))));
    }

    @Test
    void aStateMachineLearnsTheVersionBeforeItIsCalled() {
        List<String> calls = new ArrayList<>();
        Mount machine = Mount.of(() -> new Recorder(calls)).withVersions(1, 2);
        ServiceHarness harness = ServiceHarness.with(machine);
        harness.switchTo(machine.tag(), 1);
        IntStream.range(0, 2).forEach(_ -> harness.execute(CLIENT, machine.tag(), ByteString.EMPTY));
        harness.switchTo(machine.tag(), 2);
        harness.execute(CLIENT, machine.tag(), ByteString.EMPTY);
        harness.restoredCopy();
        assertEquals(List.of("version 1", "apply", "apply", "version 2", "apply", "version 2", "restore"), calls);
        assertThrows(IllegalArgumentException.class, () -> harness.switchTo(machine.tag(), 1));
    }

    private record Recorder(List<String> calls) implements StateMachine {
        @Override
        public void setVersion(int version) {
            calls.add("version " + version);
        }

        @Override
        public Reply apply(Ordered command) {
            calls.add("apply");
            return Reply.DONE;
        }

        @Override
        public ByteString snapshot() {
            return ByteString.EMPTY;
        }

        @Override
        public void restore(ByteString snapshot) {
            calls.add("restore");
        }
    }
}
