package org.kingcobra.bft.internal.execution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.CHECK;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.GENESIS;
import static org.kingcobra.bft.internal.execution.GovernedExecutor.KEYS;

import com.google.common.collect.ImmutableSortedMap;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.execution.untyped.CheckedFactory;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.model.MalformedStateException;

/** The rule by which a group records the undeclared arguments of a service. */
class ServiceArgumentsTest {
    private static final Mount SHOP = Mounts.of(1, "shop", _ -> (_, _) -> Reply.DONE);

    private final GovernedExecutor group = new GovernedExecutor();

    ServiceArgumentsTest() {
        group.executor = executor(SHOP.withVersions(1, 2));
    }

    private static BatchExecutor executor(Mount mount) {
        return new BatchExecutor(
                GENESIS,
                CHECK,
                List.of(mount),
                ExecutorOptions.upgradable(new ExecutionLimits(GovernedExecutor.WINDOW, 10))
                        .build());
    }

    private static Mount shop(int newestVersion, String name, long value) {
        return new CheckedFactory(SHOP.withVersions(1, newestVersion), "", ImmutableSortedMap.of(name, value), true)
                .mount();
    }

    private void announce(Mount mount, int... replicaIds) {
        for (int replicaId : replicaIds) {
            group.order(KEYS.get(replicaId), executor(mount).announcement()).orThrow();
        }
    }

    private void assertStarts(Mount mount) throws MalformedStateException {
        BatchExecutor other = executor(mount);
        other.restore(group.executor.snapshot());
        assertEquals(group.executor.snapshot(), other.snapshot());
    }

    private void assertRefused(Mount mount) {
        String message = assertThrows(IncompatibleServicesException.class, () -> assertStarts(mount))
                .toString();
        assertTrue(message.contains("other arguments. It differs in fee"), message);
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 4})
    void theFirstQuorumDecidesAgainstAnOddFounder(long oddFee) throws MalformedStateException {
        announce(shop(1, "fee", oddFee), 0);
        announce(shop(1, "fee", 3), 1, 2);

        assertRefused(shop(1, "fee", oddFee));
        assertStarts(shop(1, "fee", 3));
    }

    @Test
    void theOddFounderStopsInTheBatchThatActivatesTheService() {
        group.executor = executor(shop(1, "fee", 2));
        announce(shop(1, "fee", 2), 0);
        announce(shop(1, "fee", 3), 1);

        assertThrows(IncompatibleServicesException.class, () -> announce(shop(1, "fee", 3), 2));
    }

    /** The state of release 1 has no arguments either. */
    @Test
    void aRunningGroupWithoutARecordGetsOneFromAQuorumOnly() throws MalformedStateException {
        announce(SHOP, 0, 1, 2, 3);
        announce(shop(1, "fee", 3), 0, 1);
        assertStarts(shop(1, "fee", 2));

        announce(shop(1, "fee", 3), 2);
        assertRefused(shop(1, "fee", 2));
    }

    @Test
    void laterAnnouncementsChangeNoRecordedValue() throws MalformedStateException {
        announce(shop(1, "fee", 3), 0, 1, 2, 3);
        announce(shop(1, "fee", 2), 0, 1, 2, 3);

        assertStarts(shop(1, "fee", 3));
        assertStarts(shop(1, "a refactored fee", 2));
    }

    @Test
    void aNewVersionMayHaveOtherArgumentsAndRecordsThem() throws MalformedStateException {
        announce(shop(1, "fee", 3), 0, 1, 2, 3);
        assertStarts(shop(2, "fee", 5));

        announce(shop(2, "fee", 5), 0, 1, 2, 3);
        assertStarts(shop(2, "fee", 5));
        assertRefused(shop(2, "fee", 3));
    }
}
