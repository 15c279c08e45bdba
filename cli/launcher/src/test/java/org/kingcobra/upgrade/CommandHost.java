package org.kingcobra.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.kingcobra.launcher.Launcher;

/**
 * The main class of a {@link ReleaseJvm}. It runs on the class path of any release, so it uses only {@link Launcher#COMMANDS}.
 *
 * <p>Each line of the input has an id and the words of a command, which runs in a thread of its own. A line with only an id
 * interrupts that thread. Each line of the output has an id, an exit status, and both streams in Base64. Tabs separate all fields.
 */
final class CommandHost {
    /** In place of a subcommand: runs the main method of a class. A jar or folder, the class and its arguments follow. */
    static final String PROGRAM = "program";

    private static final PrintStream RESULTS = System.out;

    private CommandHost() {}

    public static void main(String[] arguments) {
        System.setOut(System.err);
        Map<String, Thread> threads = new HashMap<>();
        new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().forEach(line -> {
            List<String> words = List.of(line.split("\t", -1));
            Thread running = threads.get(words.get(0));
            if (running == null) {
                Thread thread = new Thread(() -> run(words.get(0), words.subList(1, words.size())));
                threads.put(words.get(0), thread);
                thread.start();
            } else {
                running.interrupt();
            }
        });
        Runtime.getRuntime().halt(0); // The test has ended.
    }

    private static void run(String id, List<String> words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        PrintWriter errors = new PrintWriter(err, true, UTF_8);
        PrintWriter output = new PrintWriter(out, true, UTF_8);
        int status = -1;
        try {
            if (words.get(0).equals(PROGRAM)) {
                runProgram(Path.of(words.get(1)), words.get(2), words.subList(3, words.size()), out);
                status = 0;
            } else {
                status = Launcher.COMMANDS.run(output, errors, words.toArray(String[]::new));
            }
        } catch (ReflectiveOperationException | IOException e) {
            e.printStackTrace(errors);
        } finally {
            output.flush();
            errors.flush();
            Base64.Encoder base64 = Base64.getEncoder();
            RESULTS.println(id + "\t" + status + "\t" + base64.encodeToString(out.toByteArray()) + "\t"
                    + base64.encodeToString(err.toByteArray()));
        }
    }

    /** Programs take turns, because they share the standard output. */
    private static synchronized void runProgram(Path code, String main, List<String> words, ByteArrayOutputStream out)
            throws ReflectiveOperationException, IOException {
        try (URLClassLoader loader = new URLClassLoader(new URL[] {code.toUri().toURL()})) {
            System.setOut(new PrintStream(out, true, UTF_8));
            loader.loadClass(main).getMethod("main", String[].class).invoke(null, (Object)
                    words.toArray(String[]::new));
        } finally {
            System.setOut(System.err);
        }
    }
}
