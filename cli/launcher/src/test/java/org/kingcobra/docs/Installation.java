package org.kingcobra.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.base.Splitter;
import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.spi.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.kingcobra.testing.ChildJvm;
import org.kingcobra.testing.Programs;

/** The scripts of the server's archive over this test's class path. The tests of a process share its class-data archive. */
final class Installation {
    private static @Nullable Path script;

    private Installation() {}

    /** The script {@code kingcobra}, which also works through a link. */
    static synchronized Path script() throws IOException {
        if (script == null) {
            Path home = Files.createTempDirectory("kingcobra-installation");
            Runtime.getRuntime().addShutdownHook(new Thread(() -> delete(home)));
            script = install(home);
        }
        return script;
    }

    private static Path install(Path home) throws IOException {
        Path bin = Files.createDirectory(home.resolve("bin"));
        for (Path file : MoreFiles.listFiles(Path.of("../../cli/server/src/archive/bin"))) {
            Files.copy(file, bin.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
        }
        addJars(Files.createDirectory(home.resolve("lib")));
        ProcessBuilder firstUse = new ProcessBuilder(bin.resolve("kingcobra").toString(), "client", "--help");
        firstUse.environment().put("JAVA_HOME", ChildJvm.HOME);
        Programs.run(0, firstUse);
        return bin.resolve("kingcobra");
    }

    /** The numbers keep the order of the class path. Java archives no class from a folder, so folders become jars. */
    private static void addJars(Path lib) throws IOException {
        ToolProvider tool = ToolProvider.findFirst("jar").orElseThrow();
        int number = 1000;
        for (String entry :
                Splitter.on(File.pathSeparatorChar).omitEmptyStrings().split(System.getProperty("java.class.path"))) {
            Path source = Path.of(entry).toAbsolutePath();
            Path jar = lib.resolve(number++ + "-" + source.getFileName());
            if (Files.isDirectory(source)) {
                assertEquals(0, tool.run(System.out, System.err, "-c0Mf", jar + ".jar", "-C", entry, "."));
            } else if (Files.exists(source)) {
                Files.createSymbolicLink(jar, source);
            }
        }
    }

    private static void delete(Path home) {
        try {
            MoreFiles.deleteRecursively(home, RecursiveDeleteOption.ALLOW_INSECURE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
