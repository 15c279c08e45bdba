package org.kingcobra.bft.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.internal.execution.IncompatibleServicesException;
import org.kingcobra.bft.testing.ServiceHarness;

/** A replica whose constructor has chosen another value does not start, and names it. */
class ServiceSettingsTest {
    record Rules(long fee, List<String> admins, Optional<Duration> notice) {}

    record Fee() implements Query<Integer> {}

    private static Mount mount(BiConsumer<Definition, Integer> declare, int value) {
        return Services.mount("till", service -> {
            declare.accept(service, value);
            return service;
        });
    }

    private static ServiceHarness running(Mount mount, int version) {
        ServiceHarness harness = ServiceHarness.with(mount);
        harness.switchTo(mount.tag(), version);
        return harness;
    }

    private static void assertIncompatible(String reason, Executable start) {
        String message = String.valueOf(
                assertThrows(IncompatibleServicesException.class, start).getMessage());
        assertTrue(message.contains(reason), message);
    }

    private static Arguments named(String name, BiConsumer<Definition, Integer> declare) {
        return Arguments.of(name, declare);
    }

    static Stream<Arguments> settings() {
        return Stream.of(
                named("setting fee", (service, value) -> service.setting("fee", value)),
                named(
                        "setting rules.admins",
                        (service, value) ->
                                service.setting("rules", new Rules(1, List.of("a" + value), Optional.empty()))),
                named("setting capacity", (service, value) -> service.capacity(value << 20)),
                named("setting retainEvents", (service, value) -> service.retainEvents(value, 1_000)),
                named(
                        "setting terms of rooms.places",
                        (service, value) -> service.leasedMap(
                                "rooms",
                                Long.class,
                                Long.class,
                                new LeasedMap.Terms(value, 1, 1, 1),
                                (removed, call) -> {})),
                named("first contents of cash", (service, value) -> service.cell("cash", Integer.class, value - 1)),
                named(
                        "first contents of cash",
                        (service, value) ->
                                service.cell("cash", Integer.class, 0).set(value)),
                named(
                        "first contents of admins",
                        (service, value) -> service.map("admins", Integer.class, Integer.class)
                                .put(value, 0)));
    }

    @ParameterizedTest
    @MethodSource("settings")
    void aReplicaWithAnotherValueDoesNotStartAndNamesIt(String name, BiConsumer<Definition, Integer> declare) {
        ServiceHarness group = running(mount(declare, 1), 1);
        group.restoredCopy(mount(declare, 1));
        assertIncompatible("differs in the " + name + " (", () -> group.restoredCopy(mount(declare, 2)));
    }

    @Test
    void theOrderInWhichAConstructorFillsAMapDoesNotCount() {
        BiConsumer<Definition, Integer> fill = (service, first) -> {
            ServiceMap<Integer, Integer> admins = service.map("admins", Integer.class, Integer.class);
            List.of(first, 3 - first).forEach(key -> admins.put(key, key));
        };
        assertEquals(1, running(mount(fill, 1), 1).restoredCopy(mount(fill, 2)).sequence());
    }

    /** Each release changes a setting and a rule, and adds a setting. None drops an old version. */
    private static Mount release(int number) {
        return mount(
                (service, newest) -> {
                    for (int version = 1; version <= newest; version++) {
                        int fee = service.since(version).setting("fee", version);
                        service.since(version).query(Fee.class, query -> fee);
                        service.since(version).setting("limit of product " + version, version);
                    }
                },
                number);
    }

    @Test
    @Tag("full")
    void aServiceReachesItsThousandthReleaseAndStillNamesAChange() {
        ServiceHarness group = running(release(1), 1);
        for (int number : List.of(2, 63, 64, 127, 128, 129, 999, 1_000)) {
            Mount next = release(number);
            group = group.restoredCopy(next);
            group.switchTo(next.tag(), number);
            assertEquals(number, group.client("alice").call(new Fee()));
        }
        Mount changed = Services.mount("till", service -> {
            for (int version = 1; version <= 1_000; version++) {
                service.since(version).setting("limit of product " + version, version);
            }
            service.since(1_000).query(Fee.class, query -> 0);
            return service.setting("fee", 7);
        });
        ServiceHarness last = group;
        assertIncompatible("setting fee", () -> last.restoredCopy(changed));
    }
}
