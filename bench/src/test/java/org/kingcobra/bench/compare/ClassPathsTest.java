package org.kingcobra.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClassPathsTest {
    @Test
    void anotherCheckoutIsMeasuredWithItsOwnStarter(@TempDir Path other) throws IOException {
        Files.createFile(Files.createDirectories(other.resolve("bench/peers")).resolve("pom.xml"));
        String classPath = other.resolve("cli/launcher/target/quick/classes") + File.pathSeparator + "guava.jar";

        assertEquals(ClassPaths.checkoutOf(ClassPaths.class), ClassPaths.checkoutWithDoors(classPath));

        Files.createDirectories(other.resolve("bench/doors"));
        assertEquals(other, ClassPaths.checkoutWithDoors(classPath));
    }
}
