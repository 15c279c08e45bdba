package org.kingcobra.picture;

import com.google.common.html.HtmlEscapers;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** An SVG document that is being written. Every string argument of a template is escaped. */
final class Svg {
    private static final List<String> PALETTE = List.of(
            "#2f6fb3", "#e08a1e", "#1f9d8a", "#8a5cc2", "#6aa339", "#d1679b", "#38a8d6", "#a3764a", "#c4a912",
            "#5560c9");
    private static final Pattern UNPRINTABLE =
            Pattern.compile("[\\p{Cc}\\p{Cs}\\x{202A}-\\x{202E}\\x{2066}-\\x{2069}\\x{FFFE}\\x{FFFF}]");
    static final String STYLE = """
            .kc{font:13px system-ui,'Segoe UI',Helvetica,Arial,sans-serif}.kc text{fill:#1f2937}
            .kc .title{font-size:18px;font-weight:700}.kc .dim{fill:#64707f}.kc .grid{stroke:#e5e9ee}
            .kc .flag{fill:#c62828;font-weight:700}
            .kc .halo{paint-order:stroke;stroke:#fff;stroke-width:4px;stroke-linejoin:round;font-weight:600}
            .kc:has(.item:hover) .item:not(:hover) .mark{opacity:.1}.kc .mark{transition:opacity .15s}""";

    private final StringBuilder text = new StringBuilder();

    Svg(int width, int height, String title, String subtitle) {
        add(
                "<svg xmlns='http://www.w3.org/2000/svg' class='kc' viewBox='0 0 %s %s' role='img' aria-label='%s'>",
                width, height, title + ". " + subtitle);
        text.append("<style>").append(STYLE).append("</style>\n");
        add("<rect width='%s' height='%s' rx='12' fill='#fff'/>", width, height);
        label(24, 36, "start", "title", title);
        label(24, 57, "start", "dim", subtitle);
    }

    void add(String template, Object... values) {
        text.append(fill(template, values)).append('\n');
    }

    void label(double x, double y, String anchor, String style, String label) {
        add("<text x='%s' y='%s' text-anchor='%s' class='%s'>%s</text>", x, y, anchor, style, label);
    }

    String end() {
        return text + "</svg>\n";
    }

    /** Fills each %s with an escaped value. Doubles are coordinates, and get one decimal. */
    @SuppressWarnings("AnnotateFormatMethod") // every value becomes a string first
    static String fill(String template, Object... values) {
        return String.format(
                Locale.ROOT,
                template,
                Arrays.stream(values)
                        .map(value -> value instanceof Double number
                                ? Double.toString(Math.round(number * 10) / 10.0)
                                : escape(value.toString()))
                        .toArray());
    }

    /** Also replaces the characters that XML forbids, and bidirectional marks. */
    private static String escape(String raw) {
        return HtmlEscapers.htmlEscaper().escape(UNPRINTABLE.matcher(raw).replaceAll("\uFFFD"));
    }

    static String color(int index) {
        return PALETTE.get(index % PALETTE.size());
    }

    /** Keeps both ends of a long name, because names often differ only at one. */
    static String shorten(String name, int charactersMax) {
        String shown = HtmlReport.cell(name);
        int[] points = shown.codePoints().toArray();
        int half = charactersMax / 2;
        return points.length <= charactersMax
                ? shown
                : new String(points, 0, half) + "…" + new String(points, points.length - half + 1, half - 1);
    }

    /** Formats a value with the given number of significant digits, and with k, M, G, T, P or E from 10,000 on. */
    static String compact(double value, int digits) {
        BigDecimal rounded = new BigDecimal(value, new MathContext(digits)).stripTrailingZeros();
        int exponent = rounded.precision() - rounded.scale() - 1;
        if (exponent > 20 || exponent < -5) {
            return rounded.toString();
        }
        return exponent < 4
                ? BigDecimal.valueOf(value)
                        .round(new MathContext(Math.max(digits, exponent + 1)))
                        .stripTrailingZeros()
                        .toPlainString()
                : rounded.movePointLeft(exponent / 3 * 3).toPlainString() + "kMGTPE".charAt(exponent / 3 - 1);
    }

    /** Moves labels apart until neighbors keep a gap. They keep their order and stay within the limits. */
    static double[] spread(double[] wanted, double gap, double top, double bottom) {
        int[] order = IntStream.range(0, wanted.length)
                .boxed()
                .sorted(Comparator.comparingDouble(i -> wanted[i]))
                .mapToInt(i -> i)
                .toArray();
        double[] places = new double[wanted.length];
        double down = Double.NEGATIVE_INFINITY;
        double up = Double.POSITIVE_INFINITY;
        int last = order.length - 1;
        for (int i = 0; i <= last; i++) {
            down = Math.max(down + gap, wanted[order[i]]);
            up = Math.min(up - gap, wanted[order[last - i]]);
            places[order[i]] += down / 2;
            places[order[last - i]] += up / 2;
        }
        for (int i = 0; i <= last; i++) {
            places[order[i]] = Math.min(bottom - (last - i) * gap, Math.max(top + i * gap, places[order[i]]));
        }
        return places;
    }
}
