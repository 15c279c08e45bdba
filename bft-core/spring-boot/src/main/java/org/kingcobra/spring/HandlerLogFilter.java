package org.kingcobra.spring;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.kingcobra.bft.logging.HandlerLogs;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** Lets every logger of an application with Logback write a handler's line once, as those of {@link HandlerLogs} do. */
final class HandlerLogFilter extends TurboFilter {
    /** Adds the filter, unless it is there. It lasts until Logback is configured again. */
    static void install() {
        if (LoggerFactory.getILoggerFactory() instanceof LoggerContext logback
                && logback.getTurboFilterList().stream().noneMatch(HandlerLogFilter.class::isInstance)) {
            logback.addTurboFilter(new HandlerLogFilter());
        }
    }

    @Override
    @SuppressWarnings("ParameterNumber") // Logback's signature.
    public FilterReply decide(
            Marker marker, Logger logger, Level level, String format, Object[] arguments, Throwable thrown) {
        // A question such as isInfoEnabled() has no format. A handler must get the same answer in each run.
        return format != null && HandlerLogs.isRepeat() ? FilterReply.DENY : FilterReply.NEUTRAL;
    }
}
