package org.kingcobra.sim.fault;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Enums;
import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

/**
 * Reads and writes the text form of one fault, which needs no quoting in a shell. Any text gives a fault or an
 * {@link IllegalArgumentException} that says what was expected.
 */
final class FaultText {
    private static final Splitter FIELDS = Splitter.on(',');
    private static final Splitter GROUPS = Splitter.on('/');
    private static final Splitter NODES = Splitter.on('.');

    private final String text;
    private final Iterator<String> fields;

    private FaultText(String text) {
        this.text = text;
        this.fields = FIELDS.split(text).iterator();
    }

    static Fault parse(String text) {
        FaultText fields = new FaultText(text);
        String code = fields.next("a kind");
        FaultKind kind = Arrays.stream(FaultKind.values())
                .filter(known -> known.code().equals(code))
                .findFirst()
                .orElseThrow(() -> fields.unexpected("one of " + codes(), code));
        Fault fault = kind.read(fields);
        checkArgument(!fields.fields.hasNext(), "expected no more fields in '%s'", text);
        return fault;
    }

    private static String codes() {
        return Joiner.on(' ')
                .join(Arrays.stream(FaultKind.values()).map(FaultKind::code).iterator());
    }

    private String next(String expected) {
        if (!fields.hasNext()) {
            throw unexpected(expected, "the end");
        }
        return fields.next();
    }

    private IllegalArgumentException unexpected(String expected, String got) {
        return new IllegalArgumentException("expected " + expected + " in fault '" + text + "', got " + got);
    }

    private long number(String field, String expected) {
        try {
            return Long.parseLong(field);
        } catch (NumberFormatException e) {
            throw unexpected(expected, "'" + field + "'");
        }
    }

    int node() {
        return toNode(next("a node"));
    }

    private int toNode(String field) {
        long node = number(field, "a node");
        if (node < 0 || node >= FaultPlan.NODES_MAX) {
            throw unexpected("a node below " + FaultPlan.NODES_MAX, field);
        }
        return (int) node;
    }

    long micros() {
        long micros = number(next("microseconds"), "microseconds");
        if (micros < 0 || micros > TimeSpan.EVER_MICROS) {
            throw unexpected("0 to " + TimeSpan.EVER_MICROS + " microseconds", Long.toString(micros));
        }
        return micros;
    }

    int ppm() {
        long ppm = number(next("parts of a million"), "parts of a million");
        if (Math.abs(ppm) > LinkPolicy.MILLION) {
            throw unexpected("at most a million parts of a million", Long.toString(ppm));
        }
        return (int) ppm;
    }

    TimeSpan window() {
        String field = next("a window");
        int dash = field.indexOf('-');
        if (dash < 0) {
            throw unexpected("a window such as 1500-9000", "'" + field + "'");
        }
        String end = field.substring(dash + 1);
        long until = end.equals("ever") ? TimeSpan.EVER_MICROS : number(end, "the end of a window");
        return new TimeSpan(number(field.substring(0, dash), "the begin of a window"), until);
    }

    <E extends Enum<E>> E constant(Class<E> type) {
        String expected = "one of " + Arrays.toString(type.getEnumConstants());
        String name = next(expected);
        return Enums.getIfPresent(type, name).toJavaUtil().orElseThrow(() -> unexpected(expected, name));
    }

    /** This last field is optional. */
    CrashPoint occasion() {
        return fields.hasNext() ? constant(CrashPoint.class) : CrashPoint.AT_ONCE;
    }

    List<Integer> nodes() {
        return toNodes(next("nodes"));
    }

    private List<Integer> toNodes(String field) {
        return NODES.splitToStream(field).map(this::toNode).toList();
    }

    List<List<Integer>> groups() {
        return GROUPS.splitToStream(next("groups of nodes")).map(this::toNodes).toList();
    }

    static String of(Fault fault, Object... fields) {
        return fault.kind().code() + "," + Joiner.on(',').join(fields);
    }

    static String ofNodes(List<Integer> nodes) {
        return Joiner.on('.').join(nodes);
    }

    static String ofGroups(List<List<Integer>> groups) {
        return Joiner.on('/').join(Lists.transform(groups, FaultText::ofNodes));
    }
}
