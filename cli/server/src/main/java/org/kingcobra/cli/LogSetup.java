package org.kingcobra.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.pattern.ClassicConverter;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.joran.spi.JoranException;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.status.Status;
import com.google.common.base.Throwables;
import java.io.File;
import java.util.List;
import org.kingcobra.bft.internal.text.SafeText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Configures Logback for the command line. It reads XML only if the operator names a file, because that slows the start. */
public final class LogSetup extends ContextAwareBase implements Configurator {
    static final String VARIABLE = "KINGCOBRA_LOG";

    private static final String PATTERN = "%d{yyyy-MM-dd'T'HH:mm:ss.SSSX, UTC} %level %message%n";

    /** Logback calls this at its start. Its own default would write every level to standard output, among the results. */
    @Override
    public ExecutionStatus configure(LoggerContext loggers) {
        loggers.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.OFF);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    /** Starts the log, unless the operator has chosen another provider. The setting is a level, or a file of Logback. */
    public static void start(String setting) throws UsageException {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext loggers) {
            apply(loggers, setting);
        }
    }

    static void apply(LoggerContext loggers, String setting) throws UsageException {
        for (String word : List.of("m", "msg", "message")) {
            PatternLayout.DEFAULT_CONVERTER_SUPPLIER_MAP.put(word, SafeMessage::new);
        }
        loggers.getLogger(Logger.ROOT_LOGGER_NAME).setLevel(Level.INFO);
        Level level = Level.toLevel(setting, null);
        if (level == null) {
            read(loggers, new File(setting));
        } else {
            // Below INFO, other libraries would bury our lines, and may print credentials.
            loggers.getLogger(level.isGreaterOrEqual(Level.INFO) ? Logger.ROOT_LOGGER_NAME : "org.kingcobra")
                    .setLevel(level);
            writeToStandardError(loggers);
        }
    }

    private static void writeToStandardError(LoggerContext loggers) {
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(loggers);
        encoder.setPattern(PATTERN);
        encoder.start();
        ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
        appender.setContext(loggers);
        appender.setTarget("System.err");
        appender.setEncoder(encoder);
        appender.start();
        loggers.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(appender);
    }

    private static void read(LoggerContext loggers, File file) throws UsageException {
        if (!file.isFile()) {
            throw new UsageException(SafeText.line("invalid " + VARIABLE
                    + ": expected off, error, warn, info, debug or a Logback configuration file, got " + file));
        }
        JoranConfigurator reader = new JoranConfigurator();
        reader.setContext(loggers);
        try {
            reader.doConfigure(file);
        } catch (JoranException e) {
            throw unusable(file, Throwables.getRootCause(e).toString());
        }
        for (Status status : loggers.getStatusManager().getCopyOfStatusList()) {
            if (status.getLevel() == Status.ERROR) {
                throw unusable(file, status.getMessage());
            }
        }
        if (loggers.getLoggerList().stream()
                .noneMatch(each -> each.iteratorForAppenders().hasNext())) {
            throw unusable(file, "no logger refers to an existing appender");
        }
    }

    private static UsageException unusable(File file, String reason) {
        return new UsageException(SafeText.line("invalid log configuration " + file + ": " + reason));
    }

    /** A message may quote an untrusted client, which must neither forge a line nor act on a terminal. */
    private static final class SafeMessage extends ClassicConverter {
        @Override
        public String convert(ILoggingEvent event) {
            return SafeText.line(String.valueOf(event.getFormattedMessage()));
        }
    }
}
