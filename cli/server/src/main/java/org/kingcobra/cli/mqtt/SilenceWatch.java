package org.kingcobra.cli.mqtt;

import java.time.Duration;
import java.util.function.Consumer;

/**
 * Logs the start and the end of a silence on a topic. A broker may acknowledge a subscription or a publication that its access rules
 * forbid, so silence is the only sign. It is safe for many threads.
 */
final class SilenceWatch {
    private static final Duration MARGIN = Duration.ofSeconds(10);

    private final String topic;
    private final Duration silenceMax;
    private final String advice;
    private final Consumer<String> log;
    private Duration silence = Duration.ZERO;

    SilenceWatch(String topic, Duration expectedPause, String advice, Consumer<String> log) {
        this.topic = topic;
        this.silenceMax = expectedPause.plus(MARGIN);
        this.advice = advice;
        this.log = log;
    }

    synchronized void receive(boolean isRetained) {
        if (!isRetained) {
            if (isSilent()) {
                log.accept("messages arrive on " + topic + " again");
            }
            silence = Duration.ZERO;
        }
    }

    /** Counts time in which the broker was connected. */
    synchronized void advance(Duration connected) {
        boolean wasSilent = isSilent();
        silence = silence.plus(connected);
        if (isSilent() && !wasSilent) {
            log.accept("no message arrives on " + topic + ": " + advice);
        }
    }

    private boolean isSilent() {
        return silence.compareTo(silenceMax) > 0;
    }
}
