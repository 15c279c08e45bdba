package org.kingcobra.cli.mqtt;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Splitter;
import com.hivemq.client.mqtt.datatypes.MqttTopicFilter;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where the values of a sensor are.
 *
 * @param filter a topic filter whose only wildcard is {@code +}
 * @param field a JSON Pointer, a path with dots, or the last parts of a SenML name. Without it, an object has the bridge's own form
 * @param time the pointer or path of the time of measurement
 * @param isInMillis whether a number in that field counts milliseconds instead of seconds
 */
record Route(String filter, Optional<String> field, Optional<String> time, boolean isInMillis) {
    private static final Pattern SYNTAX = Pattern.compile("([^#]+)(?:#([^#]+)(?:#([^#]+)(#ms)?)?)?");

    static Route parse(String text) {
        Matcher parts = SYNTAX.matcher(text);
        checkArgument(
                parts.matches(),
                "invalid route %s: expected TOPIC[#FIELD[#TIME[#ms]]], with + as the only wildcard",
                text);
        checkArgument(
                !MqttTopicFilter.of(parts.group(1)).isShared(),
                "the route %s would get only a part of the values: remove $share and its group",
                text);
        return new Route(parts.group(1), path(parts, 2), path(parts, 3), parts.group(4) != null);
    }

    private static Optional<String> path(Matcher parts, int group) {
        return Optional.ofNullable(parts.group(group)).map(path -> path.replace("%23", "#"));
    }

    /** The level of a matching topic for which the last {@code +} stands. */
    String sensorIn(String topic) {
        return levels(topic).get(levels(filter).lastIndexOf("+"));
    }

    /** This route with a sensor's name for the last {@code +}. */
    Route narrowedTo(String sensor) {
        int at = filter.lastIndexOf('+');
        return new Route(filter.substring(0, at) + sensor + filter.substring(at + 1), field, time, isInMillis);
    }

    private static List<String> levels(String topic) {
        return Splitter.on('/').splitToList(topic);
    }
}
