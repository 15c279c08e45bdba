package org.kingcobra.bft.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.testing.ChildJvm;

/** Compiles and runs a service in Kotlin. Only this test needs the large compiler, so it fetches that itself. */
@Tag("nightly")
@Tag("long")
@Timeout(600)
class KotlinServiceIT {
    private static final String POM = """
            <project>
              <modelVersion>4.0.0</modelVersion>
              <groupId>test</groupId><artifactId>kotlin</artifactId><version>1</version>
              <dependencies><dependency>
                <groupId>org.jetbrains.kotlin</groupId><artifactId>kotlin-compiler-embeddable</artifactId>
                <version>2.5.0</version>
              </dependency></dependencies>
            </project>
            """;
    private static final String SOURCE = """
            import java.time.Duration
            import org.kingcobra.bft.*
            import org.kingcobra.bft.service.*
            import org.kingcobra.bft.testing.ServiceHarness

            @JvmRecord data class Hold(val seconds: Long) : Command<Long>
            @JvmRecord data class Open(val after: Long) : Query<List<Hold>>
            @JvmInline value class Amount(val cents: Long)
            @JvmRecord data class Withdraw(val amount: Amount) : Command<Long>

            class Holds(service: Definition) {
                init {
                    val holds = service.map("holds", Long::class.java, Hold::class.java)
                    service.command(Hold::class.java) { hold, call ->
                        holds.put(hold.seconds, hold)
                        call.afterRunningTime(Duration.ofSeconds(hold.seconds), hold.seconds)
                        hold.seconds
                    }
                    service.timer(Long::class.java) { seconds, _ -> holds.remove(seconds) }
                    service.query(Open::class.java) { open -> holds.after(open.after).values().toList() }
                }
            }

            class Bank(service: Definition) {
                init { service.command(Withdraw::class.java) { request, _ -> request.amount.cents } }
            }

            fun main() {
                val harness = ServiceHarness.with(Services.mount(::Holds))
                listOf(5L, 500L).forEach { harness.client("ann").call(Hold(it)) }
                harness.advance(Duration.ofMinutes(1))
                println(harness.client("ann").call(Open(0)))
                println(runCatching { ServiceHarness.with(Services.mount(::Bank)) })
            }
            """;

    @Test
    void aServiceRunsAndAValueClassIsRefused(@TempDir Path folder) throws IOException, InterruptedException {
        Files.writeString(folder.resolve("pom.xml"), POM);
        Files.writeString(folder.resolve("Holds.kt"), SOURCE);
        String resolve = "org.apache.maven.plugins:maven-dependency-plugin:3.9.0:build-classpath";
        run(folder, new ProcessBuilder("mvn", "-B", "-q", resolve, "-Dmdep.outputFile=jars"));
        String kotlin = Files.readString(folder.resolve("jars"));
        String all = String.join(File.pathSeparator, ".", System.getProperty("java.class.path"), kotlin);
        String compiler = "org.jetbrains.kotlin.cli.jvm.K2JVMCompiler";
        run(
                folder,
                ChildJvm.quick()
                        .classPath(kotlin)
                        .command(compiler, "-no-stdlib", "-jvm-target", "17", "-cp", all, "Holds.kt"));

        String output = run(folder, ChildJvm.quick().classPath(all).command("HoldsKt"));

        assertTrue(output.contains("[Hold(seconds=500)]"), output);
        assertTrue(output.contains("Withdraw.amount is a Kotlin value class"), output);
    }

    private static String run(Path folder, ProcessBuilder command) throws IOException, InterruptedException {
        Path log = folder.resolve("log");
        Process process = command.directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertEquals(0, process.waitFor(), Files.readString(log));
            return Files.readString(log);
        } finally {
            process.destroyForcibly();
        }
    }
}
