package org.kingcobra.cli.mqtt;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The routes of one channel, and how long its values are held. Nothing changes after {@link #parse}. */
final class ChannelRoutes {
    private static final String NAME = "([\\w.:-]{1,64})";

    /** A service's channel has the full name {@code SERVICE/NAME}. */
    private static final String CHANNEL = "((?:[a-z0-9-]{1,64}/)??[\\w.:-]{1,64})";

    /** The key of the hold for sensors without their own. It is no legal name. */
    private static final String ALL = "";

    private record Hold(Duration age, boolean isMixed) {
        static final Hold NONE = new Hold(Duration.ZERO, /* isMixed= */ false);
    }

    private final String channel;
    private final Route common;
    private final Map<String, Route> own = new TreeMap<>();
    private final SetMultimap<String, String> ownByFilter = LinkedHashMultimap.create();
    private final Map<String, Hold> holds = new TreeMap<>();

    private ChannelRoutes(String channel, String route) {
        this.channel = channel;
        common = Route.parse(route.startsWith("=") ? route.substring(1) : "sensors/" + channel + "/+" + route);
        checkArgument(
                common.filter().contains("+"),
                "the filter %s has no + for the sensor's name: add one, or use --mqtt-sensor",
                common.filter());
    }

    /** Reads the values of the three options. Throws an {@link IllegalArgumentException} with what to change. */
    static List<ChannelRoutes> parse(List<String> channels, List<String> sensors, List<String> holds) {
        Map<String, ChannelRoutes> all = new LinkedHashMap<>();
        for (String text : channels) {
            Matcher parts = match(text, CHANNEL + "([=#].+|)", "--mqtt-channel NAME[=FILTER][#FIELD[#TIME]]");
            putOnce(all, parts.group(1), new ChannelRoutes(parts.group(1), parts.group(2)), text);
        }
        for (String text : sensors) {
            Matcher parts =
                    match(text, CHANNEL + "/" + NAME + "=(.+)", "--mqtt-sensor CHANNEL/SENSOR=TOPIC[#FIELD[#TIME]]");
            ChannelRoutes routes = all.computeIfAbsent(parts.group(1), name -> new ChannelRoutes(name, ""));
            Route route = Route.parse(parts.group(3));
            checkArgument(
                    !routes.own.containsValue(route),
                    "%s would count one device twice: give each sensor its own topic or field",
                    text);
            putOnce(routes.own, parts.group(2), route, text);
            routes.ownByFilter.put(route.filter(), parts.group(2));
        }
        for (String text : holds) {
            Matcher parts = match(
                    text,
                    CHANNEL + "(?:/" + NAME + ")?=(\\d{1,9}[smh])(,mixed)?",
                    "--mqtt-hold CHANNEL[/SENSOR]=AGE[,mixed], with an age such as 90s, 65m or 25h");
            String whole = text.substring(0, text.indexOf('='));
            boolean isForChannel = all.containsKey(whole);
            checkArgument(
                    !isForChannel || parts.group(2) == null || !all.containsKey(parts.group(1)),
                    "--mqtt-hold %s may name a channel or a sensor: run one bridge for each of the two channels",
                    text);
            ChannelRoutes routes = all.get(isForChannel ? whole : parts.group(1));
            if (routes == null) {
                throw new IllegalArgumentException(
                        "--mqtt-hold " + text + " names no bridged channel: add --mqtt-channel");
            }
            putOnce(
                    routes.holds,
                    isForChannel ? ALL : parts.group(2),
                    new Hold(Duration.parse("PT" + parts.group(3)), parts.group(4) != null),
                    text);
        }
        return List.copyOf(all.values());
    }

    private static Matcher match(String text, String syntax, String expected) {
        Matcher parts = Pattern.compile(syntax).matcher(text);
        checkArgument(parts.matches(), "expected %s, got %s", expected, text);
        return parts;
    }

    private static <V> void putOnce(Map<String, V> map, String name, V value, String option) {
        checkArgument(
                map.put(name, value) == null, "%s repeats the name in an earlier option: remove one of them", option);
    }

    String channel() {
        return channel;
    }

    /** The sensors that an option names. */
    Set<String> named() {
        return Sets.union(own.keySet(), Sets.difference(holds.keySet(), Set.of(ALL)));
    }

    Route of(String sensor) {
        return own.getOrDefault(sensor, common.narrowedTo(sensor));
    }

    /** The age up to which the last value of a sensor counts in later rounds. */
    Duration hold(String sensor) {
        return holdOf(sensor).age();
    }

    /** Whether the sensor's topic also has messages about other things, which do not end its hold. */
    boolean isMixed(String sensor) {
        return holdOf(sensor).isMixed();
    }

    private Hold holdOf(String sensor) {
        return holds.getOrDefault(sensor, holds.getOrDefault(ALL, Hold.NONE));
    }

    /** The filters that these sensors need. */
    List<String> filters(Set<String> sensors) {
        return sensors.stream()
                .map(sensor -> own.getOrDefault(sensor, common).filter())
                .distinct()
                .toList();
    }

    /** The sensors that a message is for. One with its own route takes nothing from the channel's. */
    Set<String> sensors(String filter, String topic) {
        Set<String> sensors = new LinkedHashSet<>(ownByFilter.get(filter));
        if (filter.equals(common.filter()) && !own.containsKey(common.sensorIn(topic))) {
            sensors.add(common.sensorIn(topic));
        }
        return sensors;
    }

    /** The topic on which the bridge publishes one kind of message. */
    String output(String kind) {
        return "kingcobra/" + channel + "/" + kind;
    }
}
