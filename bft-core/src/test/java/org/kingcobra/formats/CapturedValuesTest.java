package org.kingcobra.formats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.DeterminismExemption;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.internal.execution.determinism.CheckedMounts;
import org.kingcobra.bft.internal.execution.untyped.CheckedFactory;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;
import org.kingcobra.testing.LoopbackGroup;

/** Which of the values that a host hands to a service its replicas compare. */
@Tag("full")
class CapturedValuesTest {
    record Quote() implements Command<String> {}

    record Tariff(Duration term, List<BigDecimal> fees) {}

    interface Pricing {
        String quote();
    }

    /** As an application's configuration class. The service never reads the port. */
    static final class Host implements Pricing {
        static long sharedFee;
        long fee;
        long port;

        Host(long fee, long port) {
            this.fee = fee;
            this.port = port;
        }

        @Override
        public String quote() {
            return Long.toString(fee);
        }

        Definition define(Definition service) {
            return answering(service, fee);
        }
    }

    private static Definition answering(Definition service, Object value) {
        service.command(Quote.class, (_, _) -> String.valueOf(value));
        return service;
    }

    private static Mount plain(long fee) {
        return Services.mount("shop", service -> answering(service, fee));
    }

    private static Mount fromProperties(long fee, long port) {
        Properties file = new Properties();
        file.putAll(Map.of("fee", Long.toString(fee), "port", Long.toString(port)));
        return Services.mount("shop", service -> answering(service, file.getProperty("fee")));
    }

    private static Mount inRecord(long fee) {
        Tariff tariff = new Tariff(Duration.ofDays(1), List.of(BigDecimal.valueOf(fee)));
        return Services.mount("shop", service -> answering(service, tariff.fees()));
    }

    private static Mount inMap(long fee) {
        Map<String, long[]> fees = new TreeMap<>(Map.of("gold", new long[] {fee}));
        return Services.mount(
                "shop", service -> answering(service, fees.values().iterator().next()[0]));
    }

    private static Mount inLambda(long fee) {
        LongSupplier supplier = () -> fee;
        return Services.mount("shop", service -> answering(service, supplier.getAsLong()));
    }

    /** Only its method reads the fee, and only a handler holds it. */
    private static Mount inOwnObject(long fee) {
        Pricing host = new Host(fee, 80);
        return Services.mount("shop", service -> {
            service.command(Quote.class, (_, _) -> host.quote());
            return service;
        });
    }

    private static Mount asKey(long number) {
        ClientId owner = Identities.wellKnown("owner " + number).id();
        return Services.mount("shop", service -> answering(service, owner));
    }

    private static Mount inStaticField(long fee) {
        Host.sharedFee = fee;
        Object unique = new Object();
        return Services.mount("shop", service -> List.of(unique, answering(service, Host.sharedFee)));
    }

    private static Mount logged(long host) {
        return Services.mount("shop", service -> {
            System.getLogger("shop").log(System.Logger.Level.DEBUG, "host " + host);
            return answering(service, 1);
        });
    }

    private static Mount exempt(long host) {
        return Services.mount("shop", service -> answering(service, label(host)));
    }

    @DeterminismExemption("the result is constant")
    private static long label(long host) {
        return Math.min(0, host);
    }

    static Stream<Named<LongFunction<Mount>>> compared() {
        return Stream.of(
                Named.of("an argument", CapturedValuesTest::plain),
                Named.of("a property", fee -> fromProperties(fee, 80)),
                Named.of("a field of the application", fee -> Services.mount("shop", new Host(fee, 80)::define)),
                Named.of("a record", CapturedValuesTest::inRecord),
                Named.of("a map", CapturedValuesTest::inMap),
                Named.of("a lambda", CapturedValuesTest::inLambda),
                Named.of("an object in a handler", CapturedValuesTest::inOwnObject),
                Named.of("a key", CapturedValuesTest::asKey),
                Named.of("a static field", CapturedValuesTest::inStaticField),
                Named.of("a state machine", fee -> Mount.of(() -> new ReplayedCodeTest.Till(fee))));
    }

    static Stream<Named<LongFunction<Mount>>> ignored() {
        return Stream.of(
                Named.of("another property", port -> fromProperties(3, port)),
                Named.of("an unread field", port -> Services.mount("shop", new Host(3, port)::define)),
                Named.of("a logged value", CapturedValuesTest::logged),
                Named.of("exempt code", CapturedValuesTest::exempt));
    }

    static Map<String, Long> argumentsOf(Mount mount) {
        return CheckedFactory.of(CheckedMounts.beforeStart(List.of(mount), /* isAlone= */ true)
                        .getFirst())
                .orElseThrow()
                .arguments();
    }

    @ParameterizedTest
    @MethodSource("compared")
    void aValueThatAffectsResultsHasOneNameAndAHashOfItsOwn(LongFunction<Mount> host) {
        Map<String, Long> own = argumentsOf(host.apply(3));
        Map<String, Long> other = argumentsOf(host.apply(2));

        assertEquals(own, argumentsOf(host.apply(3)));
        assertEquals(own.keySet(), other.keySet());
        assertNotEquals(own, other);
    }

    @ParameterizedTest
    @MethodSource("ignored")
    void anyOtherValueMayDifferBetweenHosts(LongFunction<Mount> host) {
        assertEquals(argumentsOf(host.apply(3)), argumentsOf(host.apply(2)));
    }

    private static Mount withTwo(long first, long second) {
        return Services.mount("shop", service -> answering(service, first * second));
    }

    @Test
    void theOrderOfCapturedValuesDoesNotCount() {
        assertEquals(argumentsOf(withTwo(2, 3)), argumentsOf(withTwo(3, 2)));
        assertNotEquals(argumentsOf(withTwo(2, 3)), argumentsOf(withTwo(2, 4)));
    }

    @Test
    void namesAndHashesStayThoseThatGroupsHaveStored() {
        assertEquals(Map.of("a captured long of (long)", -7186020896925682971L), argumentsOf(plain(3)));
    }

    @Test
    @Tag("nightly")
    void aReplicaWithAnotherFeeStopsUnconvicted(@TempDir Path folder) throws Exception {
        try (LoopbackGroup group = LoopbackGroup.in(folder)) {
            for (int id = 0; id < 4; id++) {
                group.join(id, ReplicaOptions.DEFAULT, plain(id == 3 ? 2 : 3));
            }
            String reason = group.server(3).awaitStop().orElseThrow();
            assertTrue(reason.contains("It differs in a captured long of (long)"), reason);

            Client client = group.client(Identities.generate());
            assertEquals("3", client.call(new Quote()));
            assertEquals(List.of(), client.faultRecord().convictions());
        }
    }
}
