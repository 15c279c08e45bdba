package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.testing.Programs;

/**
 * Tests when {@code ./kingcobra} builds, and its messages. Scripts stand in for Maven and Java, and leave the same
 * files.
 */
@DisabledOnOs(OS.WINDOWS)
class LauncherTest {
    private static final String MAVEN = """
            #!/usr/bin/env bash
            echo "[INFO] Building KingCobra :: bench 0.1.0              [7/7]"
            if [ -e broken ]; then echo "[ERROR] no compiler"; exit 1; fi
            mkdir -p cli/launcher/target/quick && cd cli/launcher/target/quick && touch cli-launcher-1.jar && echo "$PWD/cli-launcher-1.jar" >dependencies.classpath
            """;
    private static final String JAVA = """
            #!/usr/bin/env bash
            case "$*" in *-version*) exit 1 ;; esac
            echo "ran ${*: -1}"
            """;

    @TempDir
    private Path checkout;

    @BeforeEach
    void layOut() throws IOException {
        Path launcher = Path.of("../../kingcobra");
        write("kingcobra", Files.readString(launcher));
        write("bin/mvn", MAVEN);
        write("bin/java", JAVA);
        write("cli/launcher/pom.xml", "");
        write("cli/launcher/src/main/Source.java", "");
        write("pom.xml", "");
    }

    private void write(String name, String text) throws IOException {
        Path file = checkout.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, text);
        assertTrue(file.toFile().setExecutable(true));
    }

    private String run(int status) throws IOException {
        ProcessBuilder command =
                new ProcessBuilder(checkout.resolve("kingcobra").toString(), "demo");
        command.environment().remove("JAVA_HOME");
        command.environment().merge("PATH", checkout.resolve("bin").toString(), (path, bin) -> bin + ":" + path);
        return Programs.run(status, command);
    }

    @Test
    void theFirstUseNamesTheLogAndEachModuleAndTheSecondBuildsNothing() throws Exception {
        String first = run(0);
        assertTrue(first.lines().findFirst().orElseThrow().endsWith("cli/launcher/target/kingcobra-build.log"), first);
        assertTrue(first.contains("building bench 0.1.0 [7/7]"), first);
        assertTrue(first.endsWith("ran demo\n"), first);
        assertEquals("ran demo\n", run(0));
    }

    @Test
    void aBuildThatFailsShowsItsErrorsAndIsTriedAgain() throws Exception {
        write("broken", "");
        assertTrue(run(3).contains("[ERROR] no compiler"));
        Files.delete(checkout.resolve("broken"));
        assertTrue(run(0).endsWith("ran demo\n"));
    }

    @Test
    void theOutputOfAnInterruptedBuildIsDeleted() throws Exception {
        write("cli/launcher/target/quick/classes/Half.class", "half of it");
        write("cli/launcher/target/quick/kingcobra.built.next", "");
        run(0);
        assertFalse(Files.exists(checkout.resolve("cli/launcher/target/quick/classes/Half.class")));
    }
}
