package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import java.lang.reflect.Constructor;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;
import org.kingcobra.cli.StandardServices;
import org.kingcobra.cli.UsageException;
import org.kingcobra.mac.exchange.StockExchange;
import org.kingcobra.testing.Programs;

/** A replica checks only a user's services, so this test checks those that we ship. */
@Tag("full")
class DeterministicServicesTest {
    @Test
    void theStandardServicesPass() throws UsageException {
        Services.checkDeterminism(StandardServices.mounts(StandardServices.settings(List.of())));
        Services.checkDeterminism(
                List.of(StockExchange.mount(Identities.generate().id())));
    }

    @ParameterizedTest
    @CsvSource({"Hoarder.java, Hoarder$BoxOffice", "invoices/Invoices.java, Invoices"})
    void anExamplePasses(String file, String name, @TempDir Path classes) throws Exception {
        Programs.javac(Path.of("../../docs/examples", file), classes);
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader())) {
            Constructor<?> constructor = loader.loadClass(name).getDeclaredConstructor(Definition.class);
            constructor.setAccessible(true);
            Services.checkDeterminism(List.of(Services.mount(service -> create(constructor, service))));
        }
    }

    private static Object create(Constructor<?> constructor, Definition service) {
        return assertDoesNotThrow(() -> constructor.newInstance(service));
    }
}
