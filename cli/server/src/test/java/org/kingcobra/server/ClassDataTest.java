package org.kingcobra.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.testing.Programs;

/** When the script makes and uses an AOT cache, the archive. A script stands in for Java; {@link ArchiveIT} has the real one. */
@DisabledOnOs(OS.WINDOWS)
class ClassDataTest {
    private static final String SETTING = "KINGCOBRA_CLASS_DATA";
    private static final String JAVA = """
            #!/bin/sh
            [ "$(echo "$* ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" | tr ' ' '\\n' | grep -c 'GC$')" -le 1 ] || exit 1
            for option; do
                case $option in
                    -XX:AOTMode=record) exit ;;
                    -XX:AOTCache=*) archive=${option#*=} ;;
                esac
            done
            case "$*" in
                -Xinternalversion) echo "Picked up ${JAVA_TOOL_OPTIONS:-}" >&2; cat version ;;
                *AOTMode=create*) echo >>dumps; echo "archive" $(wc -l <dumps) >"$archive"; . ./during-dump ;;
                *AOTMode=on*) grep -q archive "$archive" ;;
                *AOTCache*) cat "$archive" ;;
                *) echo plain ;;
            esac
            """;

    private final Path home;
    private final Map<String, String> environment = new TreeMap<>(Map.of(SETTING, ""));

    ClassDataTest(@TempDir Path folder) {
        home = folder.resolve("with space");
    }

    @BeforeEach
    void install() throws IOException {
        for (String script : List.of("bin/kingcobra", "bin/class-data.sh")) {
            write(script, Files.readString(Path.of("src/archive", script)));
        }
        write("bin/java", JAVA);
        write("lib/a.jar", "old");
        write("version", "17");
        write("during-dump", "");
    }

    private void write(String name, String text) throws IOException {
        Path file = home.resolve(name);
        MoreFiles.createParentDirectories(file);
        assertTrue(Files.writeString(file, text).toFile().setExecutable(true));
    }

    private String run(String name) throws IOException {
        return output(name).replaceFirst("kingcobra: preparing faster starts.*\n", "");
    }

    private String output(String name) throws IOException {
        ProcessBuilder command = new ProcessBuilder(home + "/bin/kingcobra", name).directory(home.toFile());
        command.environment().put("JAVA_HOME", home.toString());
        command.environment().putAll(environment);
        return Programs.run(0, command).strip();
    }

    private Path onlyEntry() throws IOException {
        List<Path> entries = MoreFiles.listFiles(home.resolve("class-data"));
        assertEquals(1, entries.size(), entries::toString);
        return entries.get(0);
    }

    @Test
    void theFirstClientMakesTheArchiveAndShortCommandsAndServersUseIt() throws IOException {
        assertEquals("plain", run("replica"));
        assertEquals("plain", run("status"));
        assertEquals("archive 1", run("client"));
        assertEquals("archive 1", run("client"));
        assertEquals("archive 1", run("status"));
        assertEquals("archive 1", run("replica"));
        assertEquals("archive 1", run("gateway"));
        assertEquals("plain", run("backup"));
    }

    @Test
    void anOldJavaIsRefusedByName() throws IOException {
        write("release", "IMPLEMENTOR=\"Debian\"\nJAVA_VERSION=\"17.0.9\"\n");
        ProcessBuilder command = new ProcessBuilder(home + "/bin/kingcobra", "version");
        command.environment().put("JAVA_HOME", home.toString());
        String output = Programs.run(3, command);
        assertTrue(output.contains("is older than Java 25") && output.contains("JAVA_HOME"), output);

        write("release", "JAVA_VERSION=\"25\"\n");
        assertEquals("plain", run("version"));
    }

    @Test
    void aServerKeepsItsOptimizingCompilerAndItsNativeLibraries() throws IOException {
        write("lib/AmazonCorrettoCryptoProvider-2.jar", "native");
        write("bin/java", "#!/bin/sh\necho \"$*\"");
        String arguments = run("replica");
        assertTrue(arguments.contains("/a.jar:" + home.toRealPath() + "/lib/AmazonCorretto"), arguments);
        assertFalse(arguments.contains("TieredStopAtLevel"), arguments);
        assertTrue(arguments.contains("-XX:+UseCompactObjectHeaders"), "the archive has these headers: " + arguments);
    }

    @Test
    void theArchiveOfAnImageFitsAfterItsJarsAreUnpacked() throws IOException {
        assertEquals("archive 1", run("client"));
        Path jar = home.resolve("lib/a.jar");
        Files.copy(Files.move(jar, home.resolve("layer")), jar, StandardCopyOption.COPY_ATTRIBUTES);
        environment.put("JAVA_TOOL_OPTIONS", "-Xmx1g");
        assertEquals("archive 1", run("replica"));
    }

    @Test
    void aNewJarOfTheSameSizeAndDateReplacesTheArchive() throws IOException {
        assertEquals("archive 1", run("client"));
        FileTime date = Files.getLastModifiedTime(home.resolve("lib/a.jar"));
        write("lib/a.jar", "new");
        Files.setLastModifiedTime(home.resolve("lib/a.jar"), date);
        assertEquals("archive 2", run("client"));
        assertEquals("archive 2\n", Files.readString(onlyEntry()));
    }

    @Test
    void eachJavaKeepsItsOwnArchive() throws IOException {
        assertEquals("archive 1", run("client"));
        write("version", "25");
        assertEquals("archive 2", run("client"));
        write("version", "17");
        assertEquals("archive 1", run("client"));
    }

    @Test
    void aNewArchiveRemovesTheUnusedOneOfAnotherJava() throws IOException {
        assertEquals("archive 1", run("client"));
        Files.setLastModifiedTime(onlyEntry(), FileTime.fromMillis(0));
        write("version", "25");
        assertEquals("archive 2", run("client"));
        assertEquals("archive 2\n", Files.readString(onlyEntry()));
    }

    @Test
    void aDamagedArchiveIsNeverUsedAndTheNextClientReplacesIt() throws IOException {
        assertEquals("archive 1", run("client"));
        Files.setLastModifiedTime(onlyEntry(), FileTime.fromMillis(0));
        assertEquals("archive 1", run("client"));
        assertTrue(onlyEntry().toFile().setWritable(true));
        Files.writeString(onlyEntry(), "damaged");
        assertEquals("plain", run("replica"));
        assertEquals("archive 2", run("client"));
        assertEquals("archive 2\n", Files.readString(onlyEntry()));
    }

    @Test
    void theSettingOffNeitherMakesNorUsesAnArchive() throws IOException {
        environment.put(SETTING, "off");
        assertEquals("plain", run("client"));
        assertTrue(Files.notExists(home.resolve("class-data")));
        environment.put(SETTING, "");
        assertEquals("archive 1", run("client"));
        environment.put(SETTING, "off");
        assertEquals("plain", run("client"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"KINGCOBRA_JAVA_OPTIONS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS"})
    void theUsersCollectorReplacesThatOfShortCommands(String variable) throws IOException {
        environment.put(variable, "-XX:+UseG1GC -Xmx1g");
        assertEquals("plain", run("status"));
        assertEquals("archive 1", run("client"));
    }

    /** Java refuses to start with an AOT cache beside one of these. */
    @ParameterizedTest
    @ValueSource(strings = {"-Xshare:off", "-XX:SharedArchiveFile=own.jsa", "-XX:AOTCache=own.aot"})
    void theUsersOwnSharingReplacesTheArchive(String option) throws IOException {
        assertEquals("archive 1", run("client"));
        environment.put("JAVA_TOOL_OPTIONS", option);
        assertEquals("plain", run("client"));
        assertEquals("plain", run("replica"));
    }

    @Test
    void aStartDuringTheDumpNeitherWaitsNorSeesHalfAnArchive() throws IOException {
        write("during-dump", "rm during-dump; bin/kingcobra client >second 2>&1");
        assertEquals("archive 1", run("client"));
        assertEquals("plain\n", Files.readString(home.resolve("second")));
    }

    @Test
    void aFailureIsReportedOnceAndTriedAgainLater() throws IOException {
        write("during-dump", "exit 1");
        String first = run("client");
        assertTrue(first.matches("kingcobra: no AOT cache .*/log\nplain"), first);
        write("during-dump", "");
        assertEquals("plain", run("client"));
        Files.setLastModifiedTime(onlyEntry(), FileTime.fromMillis(0));
        assertEquals("archive 2", run("client"));
    }

    @Test
    void anArchiveThatOthersCanReplaceIsNotUsed() throws IOException {
        assertEquals("archive 1", run("client"));
        for (Path path : List.of(onlyEntry(), home.resolve("class-data"))) {
            for (String mode : List.of("rwxrwxr-x", "rwxr-xrwx")) {
                Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
                assertEquals("plain", run("client"));
            }
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
            assertEquals("archive 1", run("client"));
        }
    }

    @Test
    void aCommandRunsWhereTheFolderCannotBeMade() throws IOException {
        write("class-data", "a file is in the way");
        assertEquals("plain", run("client"));
    }

    @Test
    void theLockOfAKilledStartIsTakenOverAndTheWaitIsAnnounced() throws IOException {
        assertEquals("archive 1", run("client"));
        Path archive = onlyEntry();
        Files.delete(archive);
        String ended = Programs.run(0, new ProcessBuilder("sh", "-c", "echo $$"));
        write(archive.toString().replaceFirst("-\\d+\\.aot$", ".work/pid"), ended);
        String output = output("client");
        assertTrue(output.matches("kingcobra: preparing faster starts.*\narchive 2"), output);
    }
}
