package org.kingcobra.bft.time;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Splitter;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.text.ByteOrderMark;
import org.kingcobra.bft.time.CausalGraph.Edge;

/**
 * Reads and writes the three text files of EventNet (docs/how-to/order-events.md). Parsers accept any text and skip blank lines.
 *
 * <ul>
 *   <li>vertices: {@code event - a,b,c - (a,b)#(b,c)}
 *   <li>edges: {@code cause,effect}, also read in parentheses
 *   <li>order: {@code index - event}, with consecutive indices from 0 or from 1
 * </ul>
 */
public final class EventNetText {
    private static final Pattern ORDER_LINE = Pattern.compile("(\\d{1,9}) - (.*)");

    /** A line, counted from 1, and what was expected of it. The reason may quote the input. */
    public record Refusal(int line, String reason) {}

    /** The accepted lines in the order of the file, and all others. */
    public record Lines<T>(List<T> accepted, List<Refusal> refused) {
        public Lines {
            accepted = List.copyOf(accepted);
            refused = List.copyOf(refused);
        }

        /** Reads each line that is not blank, trimmed. The reader refuses one by throwing {@link IllegalArgumentException}. */
        public static <T> Lines<T> parse(String text, Function<String, T> reader) {
            List<T> accepted = new ArrayList<>();
            List<Refusal> refused = new ArrayList<>();
            Iterator<String> lines = ByteOrderMark.strip(text).lines().iterator();
            for (int number = 1; lines.hasNext(); number++) {
                String line = lines.next().trim();
                try {
                    if (!line.isEmpty()) {
                        accepted.add(reader.apply(line));
                    }
                } catch (IllegalArgumentException e) {
                    refused.add(new Refusal(number, String.valueOf(e.getMessage())));
                }
            }
            return new Lines<>(accepted, refused);
        }
    }

    private EventNetText() {}

    /** Reads a vertices file. It refuses a line that repeats an event. */
    public static Lines<NetEvent> parseVertices(String text) {
        Set<String> names = new TreeSet<>();
        return Lines.parse(text, line -> {
            NetEvent event = NetEvent.parse(line);
            checkArgument(names.add(event.name()), "expected each event once, got '%s' again", event.name());
            return event;
        });
    }

    /** Reads an edges file. */
    public static Lines<Edge> parseEdges(String text) {
        return Lines.parse(text, line -> {
            String pair = line.startsWith("(") && line.endsWith(")") ? line.substring(1, line.length() - 1) : line;
            List<String> ends = Splitter.on(',').splitToList(pair);
            checkArgument(ends.size() == 2, "expected cause,effect");
            return new Edge(ends.get(0).trim(), ends.get(1).trim());
        });
    }

    /** Reads an order file. It refuses a line whose index does not follow the previous one. */
    public static Lines<String> parseOrder(String text) {
        int[] previous = {-1};
        return Lines.parse(text, line -> {
            Matcher fields = ORDER_LINE.matcher(line);
            checkArgument(fields.matches(), "expected index - event");
            int index = Integer.parseInt(fields.group(1));
            int expected = previous[0] < 0 ? Math.min(index, 1) : previous[0] + 1;
            previous[0] = index;
            checkArgument(index == expected, "expected index %s, got %s", expected, index);
            return NetEvent.of(fields.group(2).trim()).name();
        });
    }

    /** The text of a vertices file. */
    public static String formatVertices(List<NetEvent> events) {
        return lines(events.stream());
    }

    /** The text of an edges file. */
    public static String formatEdges(List<Edge> edges) {
        return lines(edges.stream());
    }

    /**
     * The text of an order file.
     *
     * @throws IllegalArgumentException unless the first index is 0 or 1
     */
    public static String formatOrder(List<String> order, int firstIndex) {
        checkArgument(firstIndex == 0 || firstIndex == 1, "expected a first index of 0 or 1, got %s", firstIndex);
        return lines(IntStream.range(0, order.size()).mapToObj(i -> (firstIndex + i) + " - " + order.get(i)));
    }

    private static String lines(Stream<?> lines) {
        return lines.map(line -> line + "\n").collect(Collectors.joining());
    }
}
