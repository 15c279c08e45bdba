package org.kingcobra.docs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.kingcobra.server.KingCobra;

/**
 * A stand-in for the script {@code kingcobra} that runs each command as a thread, because most of a tutorial's time goes
 * into starting JVMs. A JVM can change neither its working folder nor its variables, so each folder and password has one.
 *
 * <p>The script writes its arguments into a new folder, and sends that folder's name through a pipe. It prints the
 * output when the status comes back. On SIGTERM it sends the name again, which interrupts the command.
 */
final class ResidentJvm {
    @SuppressWarnings("InlineFormatString") // It is too long for that.
    private static final String SCRIPT = """
            #!/usr/bin/env bash
            [[ " %s " != *" $1 "* ]] || exec bash '%s' "$@"
            jvm=~/jvm-$(cksum <<<"$PWD $KINGCOBRA_KEY_PASSWORD" | tr ' ' -)
            if mkfifo "$jvm" 2>/dev/null; then
                java $KINGCOBRA_JAVA_OPTIONS -XX:MaxRAMPercentage=60 -cp ~/class-path.jar org.kingcobra.docs.ResidentJvm %d \\
                    <>"$jvm" >"$jvm.log" 2>&1 &
                echo $! >>~/jvms
            fi
            call=$(mktemp -d ~/call-XXXXXX)
            printf '%%s\\n' "$@" >"$call/arguments"
            mkfifo "$call/status"
            [ /dev/stdout -ef /dev/stderr ] && : >"$call/merged"
            trap 'echo "$call" >"$jvm"' TERM
            echo "$call" >"$jvm"
            cat "$call/status" >"$call/ended" &
            wait $! || wait $!
            cat "$call/out"
            cat "$call/err" >&2
            exit "$(<"$call/ended")"
            """;

    private ResidentJvm() {}

    /** @param asProcesses the commands that still get a JVM of their own, because the page kills them or reads their output early */
    static Path script(Path home, String... asProcesses) throws IOException {
        return Files.writeString(
                home.resolve("resident.sh"),
                SCRIPT.formatted(
                        String.join(" ", asProcesses),
                        Installation.script(),
                        ProcessHandle.current().pid()));
    }

    /** The JVMs outlive the scripts that started them, so the shell does not know them. */
    static void killAll(Path home) throws IOException {
        if (Files.exists(home.resolve("jvms"))) {
            Files.readAllLines(home.resolve("jvms"))
                    .forEach(pid -> ProcessHandle.of(Long.parseLong(pid)).ifPresent(ProcessHandle::destroyForcibly));
        }
    }

    /** The argument is the test's process, which this one must not outlive. */
    public static void main(String[] arguments) {
        var _ = ProcessHandle.of(Long.parseLong(arguments[0]))
                .orElseThrow()
                .onExit()
                .thenRun(() -> Runtime.getRuntime().halt(1));
        Map<String, Thread> calls = new HashMap<>();
        new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().forEach(call -> {
            if (calls.containsKey(call)) {
                calls.get(call).interrupt();
            } else {
                calls.computeIfAbsent(call, folder -> new Thread(() -> run(Path.of(folder))))
                        .start();
            }
        });
    }

    /** These writers survive an interrupt, and the status is flushed last. */
    private static void run(Path call) {
        try (PrintWriter status = new PrintWriter(call + "/status", UTF_8);
                PrintWriter out = new PrintWriter(call + "/out", UTF_8);
                PrintWriter err = new PrintWriter(call + "/err", UTF_8)) {
            status.println(KingCobra.COMMANDS.run(
                    out,
                    Files.exists(call.resolve("merged")) ? out : err,
                    Files.readAllLines(call.resolve("arguments")).toArray(String[]::new)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
