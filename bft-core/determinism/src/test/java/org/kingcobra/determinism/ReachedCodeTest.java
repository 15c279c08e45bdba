package org.kingcobra.determinism;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.kingcobra.bft.internal.determinism.CheckedCode;
import org.kingcobra.bft.internal.determinism.Declarations;
import org.kingcobra.bft.internal.determinism.DeterminismCheck;

/** Which code the check follows, and what it reports. {@code DeterminismRulesTest} in bft-core has a case for each rule. */
class ReachedCodeTest {
    private static final class Clocks {
        private Clocks() {}

        static long now() {
            return System.nanoTime();
        }

        static long zero() {
            return 0;
        }
    }

    private static final class Stamping implements LongSupplier {
        @Override
        public long getAsLong() {
            return Clocks.now();
        }
    }

    private static final class Constant implements LongSupplier {
        @Override
        public long getAsLong() {
            return Clocks.zero();
        }
    }

    @Test
    void aFindingNamesTheServiceTheCallAndThePathToIt() {
        String report = refusal(() -> DeterminismCheck.ofObject("stamps", new Stamping()));

        assertTrue(report.startsWith("the service stamps is not deterministic"), report);
        for (String part : List.of("System.nanoTime", "Clocks.now(", "Stamping.getAsLong(")) {
            assertTrue(report.contains(part), report);
        }
    }

    @Test
    void anUnsafeMethodThatNothingCallsIsNoFinding() {
        CheckedCode code = DeterminismCheck.ofObject("constant", new Constant());

        assertEquals(
                Set.of(Constant.class.getName(), Clocks.class.getName()),
                code.hashes().keySet());
    }

    private static final class Holder implements LongSupplier {
        private final LongSupplier source;

        Holder(LongSupplier source) {
            this.source = source;
        }

        @Override
        public long getAsLong() {
            return source.getAsLong();
        }
    }

    @Test
    void theObjectThatAServiceHoldsDecidesWhichImplementationIsChecked() {
        CheckedCode safe = DeterminismCheck.ofObject("holder", new Holder(new Constant()));
        String report = refusal(() -> DeterminismCheck.ofObject("holder", new Holder(new Stamping())));

        assertFalse(safe.hashes().containsKey(Stamping.class.getName()));
        assertTrue(report.contains("System.nanoTime"), report);
    }

    private static final class Joining implements Supplier<String> {
        @Override
        public String get() {
            return String.join(",", new HashSet<>(List.of("a", "b")));
        }
    }

    private static final class Sorting implements Supplier<String> {
        @Override
        public String get() {
            return String.join(",", new TreeSet<>(new HashSet<>(List.of("a", "b"))));
        }
    }

    @Test
    void aHashTableIsAFindingOnlyIfItsOrderShows() {
        String report = refusal(() -> DeterminismCheck.ofObject("joining", new Joining()));

        assertTrue(report.contains("the order of the set or map"), report);
        assertEquals(
                Map.of(), DeterminismCheck.ofObject("sorting", new Sorting()).argumentsAndDefaults());
    }

    private static final class Fee implements LongSupplier {
        private final long cents;

        Fee(long cents) {
            this.cents = cents;
        }

        @Override
        public long getAsLong() {
            return cents;
        }
    }

    @Test
    void anotherArgumentChangesTheArgumentsButNotTheCode() {
        CheckedCode one = DeterminismCheck.ofObject("fee", new Fee(1));
        CheckedCode same = DeterminismCheck.ofObject("fee", new Fee(1));
        CheckedCode other = DeterminismCheck.ofObject("fee", new Fee(2));

        assertEquals(one.argumentsAndDefaults(), same.argumentsAndDefaults());
        assertNotEquals(one.argumentsAndDefaults(), other.argumentsAndDefaults());
        assertEquals(one.hashes(), other.hashes());
    }

    private static final class Reading implements LongSupplier {
        @Override
        public long getAsLong() {
            try {
                return Files.readAllBytes(Path.of("data")).length;
            } catch (IOException e) {
                return -1;
            }
        }
    }

    @Test
    void onlyADatabaseMayUseFilesAndItStillMayNotReadTheClock() {
        Supplier<LongSupplier> files = Reading::new;
        Supplier<LongSupplier> clocks = Stamping::new;
        String ofObject = refusal(() -> DeterminismCheck.ofObject("files", new Reading()));
        String ofClock = refusal(() -> DeterminismCheck.ofDatabase("clocks", Stamping.class, clocks));

        assertTrue(ofObject.contains("Files.readAllBytes"), ofObject);
        assertTrue(ofClock.contains("System.nanoTime"), ofClock);
        assertTrue(DeterminismCheck.ofDatabase("files", Reading.class, files)
                .hashes()
                .containsKey(Reading.class.getName()));
    }

    private static final class Connecting implements Callable<Boolean> {
        @Override
        public Boolean call() throws SQLException {
            Properties settings = new Properties();
            settings.setProperty("user", "notes");
            Driver driver = DriverManager.getDriver("jdbc:notes");
            driver.connect("jdbc:notes", new Properties()).close();
            DriverManager.getConnection("jdbc:notes", settings).close();
            return true;
        }
    }

    private static final class ListingSettings implements Callable<String> {
        @Override
        public String call() throws SQLException {
            Properties settings = new Properties();
            DriverManager.getConnection("jdbc:notes", settings).close();
            return String.join(",", settings.stringPropertyNames());
        }
    }

    @Test
    void aDatabaseMayPassPropertiesToItsDriverButNotShowTheirOrder() {
        Supplier<Callable<?>> connecting = Connecting::new;
        Supplier<Callable<?>> listing = ListingSettings::new;
        String report = refusal(() -> DeterminismCheck.ofDatabase("listing", ListingSettings.class, listing));

        assertTrue(report.contains("the order of the set or map"), report);
        assertTrue(DeterminismCheck.ofDatabase("connecting", Connecting.class, connecting)
                .hashes()
                .containsKey(Connecting.class.getName()));
    }

    private static final class Counting implements LongSupplier {
        private final List<Long> seen = new ArrayList<>();
        private final List<LongSupplier> handlers = List.of(() -> {
            seen.add(1L);
            return seen.size();
        });

        @Override
        public long getAsLong() {
            return handlers.getFirst().getAsLong();
        }
    }

    @Test
    void onlyATypedServiceMustKeepItsStateOutOfFields() {
        Set<String> classes =
                DeterminismCheck.ofObject("counting", new Counting()).hashes().keySet();
        String report = refusal(() -> typed(new Counting(), Map.of()));

        assertEquals(Set.of(Counting.class.getName()), classes);
        assertTrue(report.contains("a restart forgets"), report);
    }

    @Test
    void aValidationRuleIsPartOfTheCode() {
        String request = Constant.class.getName();

        assertNotEquals(
                typed(new Constant(), Map.of(request, "@Max(5)")).hashes(),
                typed(new Constant(), Map.of(request, "@Max(6)")).hashes());
    }

    private static CheckedCode typed(Object service, Map<String, String> constraints) {
        Declarations none = new Declarations(new Object(), Object.class, _ -> {}, 1, constraints);
        return DeterminismCheck.ofTypedService("typed", service, none);
    }

    private static String refusal(Executable check) {
        return String.valueOf(
                assertThrows(IllegalArgumentException.class, check).getMessage());
    }
}
