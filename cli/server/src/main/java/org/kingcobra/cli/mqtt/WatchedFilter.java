package org.kingcobra.cli.mqtt;

import com.hivemq.client.mqtt.mqtt3.message.publish.Mqtt3Publish;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * A topic filter on which messages are expected. A broker may acknowledge a subscription or a publication that its access rules
 * forbid, so silence is the only sign. Its start and its end are logged. It is safe for many threads.
 */
final class WatchedFilter {
    private final String filter;
    private final Duration silenceMax;
    private final String advice;
    private final Consumer<Mqtt3Publish> receiver;
    private final Consumer<String> log;
    private Duration silence = Duration.ZERO;

    WatchedFilter(
            String filter, Duration silenceMax, String advice, Consumer<Mqtt3Publish> receiver, Consumer<String> log) {
        this.filter = filter;
        this.silenceMax = silenceMax;
        this.advice = advice;
        this.receiver = receiver;
        this.log = log;
    }

    String filter() {
        return filter;
    }

    synchronized void receive(Mqtt3Publish message) {
        if (!message.isRetain()) {
            if (isSilent()) {
                log.accept("messages arrive on " + filter + " again");
            }
            silence = Duration.ZERO;
        }
        receiver.accept(message);
    }

    /** Counts time in which the broker was connected. */
    synchronized void advance(Duration connected) {
        boolean wasSilent = isSilent();
        silence = silence.plus(connected);
        if (isSilent() && !wasSilent) {
            log.accept("no message arrives on " + filter + ": " + advice);
        }
    }

    private boolean isSilent() {
        return silence.compareTo(silenceMax) > 0;
    }
}
