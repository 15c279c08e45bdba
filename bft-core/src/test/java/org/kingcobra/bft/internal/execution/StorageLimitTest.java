package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.AUTHORITY;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.GENESIS;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.KEYS;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.expect;

import com.google.protobuf.ByteString;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.SignedReplies;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.service.ChangeSetting;
import org.kingcobra.bft.testing.ServiceHarness;

class StorageLimitTest {
    private static final ExecutionLimits FOR_128_MIB =
            new ExecutionLimits(GovernedExecutor.WINDOW, 10).withinHeap(128 << 20, /* isOnDisk= */ true);

    private final GovernedExecutor group = new GovernedExecutor(GENESIS, FOR_128_MIB);

    /** The first replicas announce that they can hold these limits. */
    private void announce(int... mebibytes) {
        for (int replica = 0; replica < mebibytes.length; replica++) {
            group.order(KEYS.get(replica), holding(mebibytes[replica]).announcement())
                    .orThrow();
        }
    }

    /** Restarts the executor with another heap. */
    private BatchExecutor holding(int mebibytes) {
        BatchExecutor restarted = group.fresh(options -> options.holding(mebibytes, limits -> {}));
        assertDoesNotThrow(() -> restarted.restore(group.executor.snapshot()));
        group.executor = restarted;
        return restarted;
    }

    private Reply set(Identity sender, String value) {
        ByteString request = new ChangeSetting("storedMebibytesMax", value).requestTo("host");
        return group.order(group.envelope(sender, NamedRequest.TAG, request));
    }

    private long limitMebibytes() {
        return group.executor.state().storage().bytesMax() >> 20;
    }

    @Test
    void onlyTheAuthorityRaisesTheLimitAndATransferKeepsIt() throws MalformedStateException {
        announce(2_560, 2_560, 2_560, 2_560);
        expect(CoreStatus.NOT_THE_AUTHORITY, set(ServiceHarness.identity("alice"), "2560"));
        assertEquals(1_280, limitMebibytes());
        set(AUTHORITY, "2560").orThrow();
        group.transferState();
        assertEquals(2_560, limitMebibytes());
    }

    @Test
    void theLimitNeverShrinks() {
        assertEquals(
                "the storage limit can only grow: use at least 1280, or recover into a smaller group",
                set(AUTHORITY, "1279").explanation());
        set(AUTHORITY, "1280").orThrow();
        expect(CoreStatus.MALFORMED_COMMAND, set(AUTHORITY, "9223372036854775807"));
    }

    @Test
    void aVoterWithASmallHeapPreventsARaiseUntilItAnnouncesMore() {
        announce(5_000, 5_000, 5_000, 2_560);
        assertEquals(
                "2561 MiB of storage need a heap of 257 MiB and a data folder for each replica, and the replicas [3]"
                        + " have not announced that much: restart them with a larger -Xmx, or replace them",
                set(AUTHORITY, "2561").explanation());
        assertFalse(group.executor.lacksAnnouncement(KEYS.get(3).id()));
        assertTrue(holding(5_000).lacksAnnouncement(KEYS.get(3).id()));
        announce(5_000, 5_000, 5_000, 5_000);
        set(AUTHORITY, "2561").orThrow();
    }

    @Test
    void neitherASilentNorAConvictedVoterPreventsARaise() {
        announce(5_000, 5_000);
        expect(CoreStatus.REFUSED, set(AUTHORITY, "2000"));
        announce(5_000, 5_000, 5_000);
        set(AUTHORITY, "2000").orThrow();

        announce(5_000, 5_000, 5_000, 1);
        expect(CoreStatus.REFUSED, set(AUTHORITY, "3000"));
        Attestation.Builder nonsense = Attestation.newBuilder()
                .setGroup(GENESIS.groupId().bytes())
                .setReplica(3)
                .setSequence(group.executor.state().sequence());
        group.order(
                        AUTHORITY,
                        CoreRequests.accuseOfReply(SignedReplies.alone(KEYS.get(3), nonsense, ByteString.EMPTY), 0))
                .orThrow();
        set(AUTHORITY, "3000").orThrow();
    }

    @Test
    void votersChangeASettingOnlyAsAQuorum() {
        announce(5_000, 5_000, 5_000, 5_000);
        ByteString vote = CoreCommands.changeSetting("storedMebibytesMax", "5000");
        expect(CoreStatus.NOT_A_REPLICA, group.order(AUTHORITY, vote));
        for (int voter : List.of(0, 0, 0, 1)) {
            expect(CoreStatus.APPROVAL_RECORDED, group.order(KEYS.get(voter), vote));
        }
        assertEquals(1_280, limitMebibytes());
        group.order(KEYS.get(2), vote).orThrow();
        assertEquals(5_000, limitMebibytes());
    }

    @Test
    void votersCannotActForAnAuthorityThatNeedsSeveralKeys() {
        List<ClientId> holders =
                List.of(AUTHORITY.id(), ServiceHarness.identity("second").id());
        GovernedExecutor shared =
                new GovernedExecutor(new Genesis(GENESIS.nonce(), GENESIS.replicas(), holders, 2), FOR_128_MIB);
        ByteString vote = CoreCommands.changeSetting("storedMebibytesMax", "1280");

        KEYS.stream().limit(4).forEach(voter -> expect(CoreStatus.NOT_THE_AUTHORITY, shared.order(voter, vote)));
    }

    @Test
    void votersCannotActForParties() {
        ServiceHarness parties = ServiceHarness.ofParties(List.of("bank", "shop"), 2, IdempotencyService.mount());
        ByteString vote = CoreCommands.changeSetting("requestIdSeconds", "1");

        expect(
                CoreStatus.NOT_THE_AUTHORITY,
                parties.execute(ServiceHarness.identity("replica 0"), CoreRequests.TAG, vote));
    }

    @Test
    void aJoiningReplicaChecksItsHeapAgainstTheRaisedLimit() {
        announce(20_000, 20_000, 20_000, 20_000);
        set(AUTHORITY, "20000").orThrow();
        BatchExecutor joining = group.fresh(options -> options.holding(1_280, limits -> {
            throw new IllegalStateException("needs " + (limits.heapBytes() >> 20));
        }));
        assertEquals(
                "needs 2000",
                assertThrows(IllegalStateException.class, () -> joining.restore(group.executor.snapshot()))
                        .getMessage());
    }
}
