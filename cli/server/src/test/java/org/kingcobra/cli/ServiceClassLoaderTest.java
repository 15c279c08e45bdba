package org.kingcobra.cli;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.testing.Programs;

class ServiceClassLoaderTest {
    @TempDir
    Path classes;

    private void compile(String packageName, String name, String body) throws IOException {
        Path source = Files.writeString(
                classes.resolve(name + ".java"),
                "package " + packageName + "; public class " + name + " {" + body + "}");
        Programs.javac(source, classes, "-cp", classes.toString());
    }

    private ClassLoader loader() throws UsageException {
        return ServiceOptions.loader(List.of(classes.toString()));
    }

    private String refusal() {
        return String.valueOf(assertThrows(UsageException.class, this::loader).getMessage());
    }

    @Test
    void aServiceGetsItsOwnVersionOfALibraryUnlessTheApiSharesIt() throws Exception {
        compile("tools.jackson.core", "TokenStreamFactory", "public static int ADDED_LATER = 7;");
        compile("com.google.protobuf", "ByteString", "");
        ClassLoader loader = loader();

        assertEquals(
                7,
                loader.loadClass("tools.jackson.core.TokenStreamFactory")
                        .getField("ADDED_LATER")
                        .get(null));
        assertEquals(
                "file",
                requireNonNull(loader.getResource("tools/jackson/core/TokenStreamFactory.class"))
                        .getProtocol());
        assertFalse(loader.getResources("META-INF/services/tools.jackson.core.TokenStreamFactory")
                .hasMoreElements());
        assertSame(ByteString.class, loader.loadClass(ByteString.class.getName()));
    }

    @Test
    void protocolBuffers4AreAcceptedAndALaterRuntimeIsRejectedByName() throws Exception {
        compile("com.google.protobuf", "RuntimeVersion", "public static final int MAJOR = 4, MINOR = 36, PATCH = 2;");
        assertDoesNotThrow(this::loader);

        compile("com.google.protobuf", "RuntimeVersion", "public static final int MAJOR = 4, MINOR = 136, PATCH = 0;");
        assertTrue(
                refusal().contains("protobuf-java 4.136.0, but the services must share the server's version, 4."),
                this::refusal);
    }

    @Test
    void anOlderGuavaIsAcceptedAndANewerOneIsRejectedByName() throws IOException {
        Path file = Files.createDirectories(classes.resolve("META-INF/maven/com.google.guava/guava"))
                .resolve("pom.properties");
        Files.writeString(file, "version=31.1-jre");
        assertDoesNotThrow(this::loader);

        Files.writeString(file, "version=133.0.0-jre");
        assertTrue(refusal().contains("com.google.guava:guava 133.0.0-jre"), this::refusal);
    }
}
