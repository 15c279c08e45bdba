package org.kingcobra.sim.junit;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.sim.junit.PartiesSimTest.Licenses;
import org.kingcobra.sim.junit.PartiesSimTest.Refusal;

/** A replica loads its classes again exactly if they may have kept something. */
class ProcessIsolationTest {
    record Box(Object content) {}

    static class Constants {
        static final Box ALL = new Box(Map.of("a", List.of(1, Duration.ZERO, Refusal.NOT_YOURS, ClientId.AUTHORITY)));

        void test(Sim sim) {
            sim.service(Licenses::new);
        }
    }

    static final class Counter extends Constants {
        static int count;
    }

    static final class Array extends Constants {
        static final int[] COUNTS = {0};
    }

    static final class Hidden extends Constants {
        static final Box BOX = new Box(List.of(new ArrayList<>()));
    }

    @SuppressWarnings("ImmutableEnumChecker") // This is the mistake under test.
    enum Singleton {
        INSTANCE;

        int count;
    }

    private static ProcessIsolation of(Class<?> test) throws ReflectiveOperationException {
        Constants instance = (Constants) test.getDeclaredConstructor().newInstance();
        Sim sim = new Sim();
        instance.test(sim);
        return ProcessIsolation.of(
                        sim,
                        new TestMethod(test, Constants.class.getDeclaredMethod("test", Sim.class), List.of(instance)))
                .orElseThrow();
    }

    @Test
    void aReplicaKeepsClassesThatHoldOnlyConstants() throws ReflectiveOperationException {
        ProcessIsolation processes = of(Constants.class);

        assertSame(processes.start(0), processes.start(0));
        assertNotSame(processes.start(0), processes.start(1));
    }

    @ParameterizedTest
    @ValueSource(classes = {Counter.class, Array.class, Hidden.class})
    void eachStartLoadsClassesWithStaticStateAgain(Class<?> test) throws ReflectiveOperationException {
        ProcessIsolation processes = of(test);

        assertNotSame(processes.start(0), processes.start(0));
    }

    @Test
    void aReloadedClassKeepsTheAnnotationsOfItsPackage() throws ClassNotFoundException {
        Class<?> reloaded = new IsolatingClassLoader(getClass(), List.of()).loadClass(Box.class.getName());

        assertNotSame(Box.class, reloaded);
        assertTrue(reloaded.getPackage().isAnnotationPresent(NullMarked.class));
    }

    @Test
    void aFieldOfAnEnumConstantIsStaticState() {
        assertTrue(StaticFields.canChange(Singleton.class));
    }
}
