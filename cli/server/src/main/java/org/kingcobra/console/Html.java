package org.kingcobra.console;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Splitter;
import com.google.common.collect.Lists;
import com.google.common.html.HtmlEscapers;
import com.google.common.math.LongMath;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.model.ClientId;

/**
 * A piece of HTML. Only a template makes markup: every other value is escaped, so a forgotten call cannot let a member's
 * text act on the page.
 */
public final class Html {
    public static final Html EMPTY = new Html("");

    /** Characters that do not print, that turn the direction of text, or that look like a space without being one. */
    private static final Pattern INVISIBLE = Pattern.compile(
            "[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Co}\\p{Cn}\\p{Zl}\\p{Zp}\\x{34F}\\x{115F}\\x{1160}\\x{2800}\\x{3164}\\x{FFA0}]");

    /** A tall stack of accents would paint over the lines around it. */
    private static final Pattern STACKED_MARKS = Pattern.compile("(\\p{M}{3})\\p{M}+");

    static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss 'UTC'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    /** The most items of a list that grows with the members. */
    static final int LISTED_MAX = 256;

    private final String markup;

    private Html(String markup) {
        this.markup = markup;
    }

    /**
     * Fills each {@code {}} of a template, which must be the program's own text. An {@code Html} goes in as it is. A stream
     * or an {@code Optional} adds its elements. An {@code Instant} is shown in UTC. Anything else is escaped.
     *
     * @throws IllegalArgumentException if the values do not match the placeholders in number
     */
    public static Html of(String template, Object... values) {
        List<String> parts = Splitter.on("{}").splitToList(template);
        checkArgument(parts.size() == values.length + 1, "expected %s values, got %s", parts.size() - 1, values.length);
        StringBuilder markup = new StringBuilder(parts.getFirst());
        for (int i = 0; i < values.length; i++) {
            append(markup, values[i]);
            markup.append(parts.get(i + 1));
        }
        return new Html(markup.toString());
    }

    /** Markup that is safe already, such as the SVG of the package {@code picture}. */
    public static Html trusted(String markup) {
        return new Html(markup);
    }

    /** A table whose rows become labeled lines on a narrow screen. Cells are values as in {@link #of}. */
    public static Html table(List<String> columns, List<? extends List<?>> rows) {
        return of(
                "<table><thead><tr>{}</tr></thead><tbody>{}</tbody></table>\n",
                columns.stream().map(column -> of("<th scope='col'>{}</th>", column)),
                rows.stream().map(cells -> of("<tr>{}</tr>\n", cells(columns, cells))));
    }

    /** A table with a row for each item, of which only the first are unfolded. */
    static <T> Html table(String id, List<String> columns, List<T> items, int shown, Function<T, List<?>> cells) {
        return folded(id, items, shown, some -> table(columns, Lists.transform(some, cells::apply)));
    }

    /** A list of which only the first items are unfolded. */
    static Html list(String id, List<Html> items, int shown) {
        return capped(id, items, shown, some -> of("<ul>{}</ul>", some.stream().map(item -> of("<li>{}</li>", item))));
    }

    private static Stream<Html> cells(List<String> columns, List<?> cells) {
        return IntStream.range(0, cells.size())
                .mapToObj(i -> of("<td data-label='{}'>{}</td>", columns.get(i), cells.get(i)));
    }

    /** Shows the first items, and folds the others away. The id keeps the fold open across updates. */
    static <T> Html folded(String id, List<T> items, int shown, Function<List<T>, Html> view) {
        if (items.size() <= shown + 1) {
            return view.apply(items);
        }
        return of(
                "{}<details class='more' id='{}'><summary>{} more</summary>{}</details>",
                view.apply(items.subList(0, shown)),
                id,
                number(items.size() - shown),
                view.apply(items.subList(shown, items.size())));
    }

    /** As {@link #folded}, and leaves out the items beyond {@link #LISTED_MAX}. */
    static <T> Html capped(String id, List<T> items, int shown, Function<List<T>, Html> view) {
        return of(
                "{}{}",
                folded(id, items.subList(0, Math.min(LISTED_MAX, items.size())), shown, view),
                when(
                        items.size() > LISTED_MAX,
                        "<small>These are the first {} of {}.</small>",
                        LISTED_MAX,
                        number(items.size())));
    }

    /** One entry of a {@code dl}. */
    static Html fact(String term, Object value) {
        return of("<dt>{}</dt><dd>{}</dd>", term, value);
    }

    /** A card with a large value, for an element of the class {@code figures}. */
    static Html figure(String label, Object value) {
        return of("<div class='card'><b>{}</b><small>{}</small></div>", value, label);
    }

    /** The top of a page other than the overview. */
    static Html heading(String kind, Object title, Object... facts) {
        return of(
                "<p class='kicker'>{}</p><h1>{}</h1><p class='facts'>{}</p>",
                kind,
                title,
                Stream.of(facts).map(fact -> of("<span>{}</span>", fact)));
    }

    /** The links below one page of a list. The cursor 0 stands for the newest page, and for no older one. */
    static Html pager(String path, long before, long next) {
        return when(
                before > 0 || next > 0,
                "<p class='pager'>{}{}</p>",
                when(before > 0, "<a href='{}'>Newest</a>", path),
                when(
                        next > 0,
                        "<a rel='next' href='{}{}before={}'>Older</a>",
                        path,
                        path.contains("?") ? "&" : "?",
                        next));
    }

    static Html none(String text) {
        return of("<p class='none'>{}</p>", text);
    }

    static Html joined(String separator, Stream<Html> parts) {
        return new Html(parts.map(part -> part.markup).collect(Collectors.joining(separator)));
    }

    static Html when(boolean condition, String template, Object... values) {
        return condition ? of(template, values) : EMPTY;
    }

    /** Words that a member wrote. They stand in quotation marks, and their direction ends with them. */
    static Html quoted(String text) {
        return of("<q><bdi>{}</bdi></q>", text);
    }

    static Html bar(String style, long value, long max) {
        return of("<progress class='{}' value='{}' max='{}'></progress>", style, Math.min(value, max), max);
    }

    /** An amount, with a bar if it has a limit. */
    static Html used(long value, long max, LongFunction<String> unit) {
        return max == Long.MAX_VALUE
                ? of("{}", unit.apply(value))
                : of(
                        "<span class='score'>{}<span>{} of {}</span></span>",
                        bar("", value, max),
                        unit.apply(value),
                        unit.apply(max));
    }

    static String bytes(long count) {
        int power = count < 1 << 10 ? 0 : LongMath.log2(count, RoundingMode.DOWN) / 10;
        return power == 0
                ? count(count, "byte")
                : String.format(
                        Locale.ROOT, "%.1f %ciB", (double) count / (1L << (10 * power)), "KMGTPE".charAt(power - 1));
    }

    static String number(long value) {
        return String.format(Locale.ROOT, "%,d", value);
    }

    static String number(BigDecimal value) {
        return String.format(Locale.ROOT, "%,." + Math.max(0, value.scale()) + "f", value);
    }

    /** A length of time, rounded down to the largest unit of which it has two. */
    static String span(Duration time) {
        if (time.toDays() >= 2) {
            return count(time.toDays(), "day");
        } else if (time.toMinutes() >= 2) {
            return time.toHours() >= 2 ? time.toHours() + " h" : time.toMinutes() + " min";
        }
        return Math.max(0, time.toSeconds()) + " s";
    }

    static String age(Instant then, Instant now) {
        return span(Duration.between(then, now)) + " ago";
    }

    static String words(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /** A number with its noun, whose plural ends in s. */
    static String count(long value, String noun) {
        return number(value) + " " + noun + (value == 1 ? "" : "s");
    }

    static String share(double value) {
        return String.format(Locale.ROOT, "%.2f", value);
    }

    /** The text with its invisible characters written as numbers. It is not escaped yet. */
    static String visible(String text) {
        return INVISIBLE
                .matcher(STACKED_MARKS.matcher(text).replaceAll("$1…"))
                .replaceAll(found -> Matcher.quoteReplacement(
                        "\\u{" + Integer.toHexString(found.group().codePointAt(0)) + "}"));
    }

    private static void append(StringBuilder markup, Object value) {
        switch (value) {
            case Html html -> markup.append(html.markup);
            case Stream<?> stream -> stream.forEachOrdered(element -> append(markup, element));
            case Optional<?> optional -> optional.ifPresent(element -> append(markup, element));
            case Instant instant ->
                markup.append("<time>").append(TIME.format(instant)).append("</time>");
            default -> markup.append(HtmlEscapers.htmlEscaper().escape(visible(value.toString())));
        }
    }

    @Override
    public String toString() {
        return markup;
    }

    /** All hexadecimal digits of a key. */
    static Html code(ClientId key) {
        return of("<code>{}</code>", key.toHex());
    }
}
