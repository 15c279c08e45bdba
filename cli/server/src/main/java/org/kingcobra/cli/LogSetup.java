package org.kingcobra.cli;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.pattern.ThrowableHandlingConverter;
import ch.qos.logback.classic.pattern.ThrowableProxyConverter;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.joran.spi.JoranException;
import ch.qos.logback.core.pattern.Converter;
import ch.qos.logback.core.pattern.ConverterUtil;
import ch.qos.logback.core.spi.ContextAwareBase;
import ch.qos.logback.core.status.Status;
import com.google.common.base.Throwables;
import com.google.common.reflect.Reflection;
import java.io.File;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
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
    public static void start(String setting) {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext loggers) {
            apply(loggers, setting);
        }
    }

    static void apply(LoggerContext loggers, String setting) {
        for (String word : List.of("m", "msg", "message")) {
            PatternLayout.DEFAULT_CONVERTER_SUPPLIER_MAP.put(word, SafeMessage::new);
        }
        for (String word :
                List.of("ex", "exception", "throwable", "xEx", "xException", "xThrowable", "rEx", "rootException")) {
            PatternLayout.DEFAULT_CONVERTER_SUPPLIER_MAP.put(word, SafeTrace::new);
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

    private static void read(LoggerContext loggers, File file) {
        if (!file.isFile()) {
            throw new UsageException("invalid " + VARIABLE
                    + ": expected off, error, warn, info, debug or a Logback configuration file, got " + file);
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
        return new UsageException("invalid log configuration " + file + ": " + reason);
    }

    /** A message may quote an untrusted client, which must neither forge a line nor act on a terminal. */
    private static final class SafeMessage extends ThrowableHandlingConverter {
        /** Logback would add its own converter to a pattern without a stack trace, but this class's type prevents that. */
        @Override
        public void start() {
            if (Stream.iterate(getNext(), Objects::nonNull, Converter::getNext)
                    .noneMatch(ThrowableHandlingConverter.class::isInstance)) {
                SafeTrace trace = new SafeTrace();
                trace.setContext(getContext());
                ConverterUtil.findTail(this).setNext(trace);
            }
            super.start();
        }

        @Override
        public String convert(ILoggingEvent event) {
            return SafeText.line(String.valueOf(event.getFormattedMessage()));
        }
    }

    /** Escapes the messages of an exception, of its causes and of those that it has suppressed. */
    private static final class SafeTrace extends ThrowableProxyConverter {
        @Override
        protected String throwableProxyToString(IThrowableProxy thrown) {
            return super.throwableProxyToString(escaped(thrown));
        }

        private static IThrowableProxy escaped(IThrowableProxy thrown) {
            return Reflection.newProxy(
                    IThrowableProxy.class, (_, getter, arguments) -> switch (getter.invoke(thrown, arguments)) {
                        case String text -> SafeText.line(text);
                        case IThrowableProxy cause -> escaped(cause);
                        case IThrowableProxy[] suppressed ->
                            Stream.of(suppressed).map(SafeTrace::escaped).toArray(IThrowableProxy[]::new);
                        case null, default -> getter.invoke(thrown, arguments);
                    });
        }
    }
}
