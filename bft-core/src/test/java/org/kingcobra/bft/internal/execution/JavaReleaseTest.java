package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.AUTHORITY;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.GENESIS;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.KEYS;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.expect;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.execution.governance.JavaRelease;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.service.ChangeSetting;
import org.kingcobra.bft.testing.ServiceHarness;

class JavaReleaseTest {
    private final GovernedExecutor group = new GovernedExecutor(
            GENESIS, new ExecutionLimits(GovernedExecutor.WINDOW, 10).withinHeap(128 << 20, /* isOnDisk= */ true));

    /** The first replicas announce these releases. */
    private void announce(int... releases) {
        for (int replica = 0; replica < releases.length; replica++) {
            int release = releases[replica];
            ByteString announcement = group.fresh(options -> options.onJava(release, /* isShared= */ false))
                    .announcement();
            group.order(KEYS.get(replica), announcement).orThrow();
        }
    }

    private Reply set(Identity sender, String value) {
        ByteString request = new ChangeSetting("javaRelease", value).requestTo("host");
        return group.order(group.envelope(sender, NamedRequest.TAG, request));
    }

    @ParameterizedTest
    @CsvSource({"99, 25, 25", "25, 0, 25", "25, 25, 27"})
    void aQuorumRecordsItsReleaseAndOneVoterCannotChooseIt(int first, int second, int third) {
        announce(first, second);
        assertEquals(0, group.executor.orderedPlatform().java());
        announce(first, second, third);
        assertEquals(25, group.executor.orderedPlatform().java());
        announce(27, 27, 27, 27);
        assertEquals(25, group.executor.orderedPlatform().java());
    }

    @Test
    void onlyTheAuthorityChangesItAndTransferAndRecoveryKeepIt() throws MalformedStateException {
        announce(25, 25, 25);
        expect(CoreStatus.NOT_THE_AUTHORITY, set(ServiceHarness.identity("alice"), "27"));
        set(AUTHORITY, "27").orThrow();
        group.transferState();
        GovernedExecutor successor = new GovernedExecutor();
        successor.recoverFrom(group);
        assertEquals(27, successor.executor.orderedPlatform().java());
    }

    @Test
    void aReleaseThatDoesNotExistIsRefused() {
        announce(25, 25, 25);
        assertEquals(
                "the service rejects this value: use a whole number from 25 to 27",
                set(AUTHORITY, "52").explanation());
        Instant java29 = Instant.parse("2027-09-14T00:00:00Z");
        assertEquals(29, JavaRelease.newestAt(ChronoUnit.SECONDS.between(Instant.EPOCH, java29) * 1_000_000));
    }

    @Test
    void replicasInOneJvmHaveNoSuchSetting() {
        announce(0, 0, 0, 0);
        expect(CoreStatus.MALFORMED_COMMAND, set(AUTHORITY, "27"));
    }
}
