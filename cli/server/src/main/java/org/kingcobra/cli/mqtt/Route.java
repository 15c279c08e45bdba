package org.kingcobra.cli.mqtt;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The topics that feed one channel.
 *
 * @param filter a topic filter whose only wildcard is one {@code +}, which stands for the sensor's name
 * @param field the path of a JSON field, with dots; or the last parts of the name of a SenML record
 */
record Route(String channel, String filter, Optional<String> field) {
    private static final Pattern SYNTAX =
            Pattern.compile("([\\w.:-]{1,64})(?:=((?:[^+#]*/)?\\+(?:/[^+#]*)?))?(?:#(.+))?");

    /** Reads {@code CHANNEL[=FILTER][#FIELD]}. */
    static Route parse(String text) {
        Matcher parts = SYNTAX.matcher(text);
        checkArgument(
                parts.matches() && !text.contains("=$"),
                "invalid --mqtt-channel %s: expected NAME[=FILTER][#FIELD], where one + in the filter stands for the sensor",
                text);
        String filter = parts.group(2) == null ? "sensors/" + parts.group(1) + "/+" : parts.group(2);
        return new Route(parts.group(1), filter, Optional.ofNullable(parts.group(3)));
    }

    /** The sensor in a topic that matches the filter. */
    String sensor(String topic) {
        int start = filter.indexOf('+');
        return topic.substring(start, topic.length() - (filter.length() - start - 1));
    }

    /** The topic on which the bridge publishes one kind of message. */
    String output(String kind) {
        return "kingcobra/" + channel + "/" + kind;
    }
}
