package org.kingcobra.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.internal.text.SafeText;

class LogSetupTest {
    private final LoggerContext loggers = new LoggerContext();

    @Test
    void debugAppliesOnlyToOurOwnLoggers() throws UsageException {
        LogSetup.apply(loggers, "debug");
        assertTrue(loggers.getLogger(LogSetup.class).isDebugEnabled());
        assertFalse(loggers.getLogger("io.netty").isDebugEnabled());
        assertTrue(loggers.getLogger("io.netty").isInfoEnabled());
    }

    @Test
    void anUntrustedClientCannotForgeALineInAnOperatorsPattern(@TempDir Path folder)
            throws IOException, UsageException {
        Path log = folder.resolve("replica.log");
        Path file = Files.writeString(folder.resolve("log.xml"), """
                <configuration>
                  <appender name="file" class="ch.qos.logback.core.FileAppender">
                    <file>FILE</file>
                    <encoder><pattern>%level: %msg%n</pattern></encoder>
                  </appender>
                  <root><appender-ref ref="file"/></root>
                </configuration>""".replace("FILE", log.toString()));
        loggers.setMDCAdapter(new LogbackMDCAdapter());
        LogSetup.apply(loggers, file.toString());
        loggers.getLogger("any").info("got {}", "a\nERROR: b");
        loggers.stop();
        assertEquals(List.of("INFO: got a\\u{a}ERROR: b"), Files.readAllLines(log));
    }

    @ParameterizedTest
    @ValueSource(strings = {"%msg%n", "%msg%n%ex", "%message%n%xEx{full}"})
    void aStackTraceIsWrittenOnceWithItsMessagesEscaped(String pattern) throws UsageException {
        LogSetup.apply(loggers, "off");
        PatternLayout layout = new PatternLayout();
        layout.setContext(loggers);
        layout.setPattern(pattern);
        layout.start();
        for (String text : AwkwardText.texts(4, 50)) {
            Exception bare = new Exception(text);
            bare.setStackTrace(new StackTraceElement[0]);
            assertEquals(
                    List.of("got " + SafeText.line(text), "java.lang.Exception: " + SafeText.line(text)),
                    layout.doLayout(new LoggingEvent(
                                    "", loggers.getLogger("any"), Level.WARN, "got {}", bare, new Object[] {text}))
                            .lines()
                            .toList());
        }
        Exception thrown = new Exception("a\nERROR", new IOException("b\u001b"));
        thrown.addSuppressed(new IOException("c\nERROR"));
        assertEquals(
                List.of(
                        "failed",
                        "java.lang.Exception: a\\u{a}ERROR",
                        "Suppressed: java.io.IOException: c\\u{a}ERROR",
                        "Caused by: java.io.IOException: b\\u{1b}"),
                layout.doLayout(new LoggingEvent("", loggers.getLogger("any"), Level.WARN, "failed", thrown, null))
                        .lines()
                        .map(String::strip)
                        .filter(line -> !line.matches("(at|\\.\\.\\.) .*"))
                        .toList());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            <root>                                                                   | SAXParseException
            <root><appender-ref ref="a"/></root>                                     | appender
            <appender name="a" class="Missing"/><root><appender-ref ref="a"/></root> | Missing
            """)
    void aFileThatWouldLogNothingIsRefused(String body, String reason, @TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("log.xml"), "<configuration>" + body + "</configuration>");
        assertRefused(file.toString(), reason);
    }

    @Test
    void anUnknownLevelIsRefused() {
        assertRefused("verbose", "expected off, error, warn, info, debug or");
    }

    private void assertRefused(String setting, String reason) {
        String refusal = assertThrows(UsageException.class, () -> LogSetup.apply(loggers, setting))
                .toString();
        assertTrue(refusal.contains(reason), refusal);
    }
}
