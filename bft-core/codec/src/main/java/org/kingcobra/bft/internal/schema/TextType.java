package org.kingcobra.bft.internal.schema;

import static com.google.common.base.Preconditions.checkArgument;

import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAccessor;
import java.time.temporal.TemporalQuery;
import java.util.Currency;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * JDK types whose encoding is a standard text, both in Protocol Buffers and in JSON. Each has the name of its
 * {@code ApiSchema.Form}. A time always has its seconds, as RFC 3339 requires, and no trailing zeros in its fraction.
 */
@SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
public enum TextType {
    LOCAL_TIME(LocalTime.class, "12:30:00", DateTimeFormatter.ISO_LOCAL_TIME, LocalTime::from),
    LOCAL_DATE_TIME(
            LocalDateTime.class, "2030-12-31T12:30:00", DateTimeFormatter.ISO_LOCAL_DATE_TIME, LocalDateTime::from),
    OFFSET_TIME(OffsetTime.class, "12:30:00+01:00", DateTimeFormatter.ISO_OFFSET_TIME, OffsetTime::from),
    OFFSET_DATE_TIME(
            OffsetDateTime.class,
            "2030-12-31T12:30:00+01:00",
            DateTimeFormatter.ISO_OFFSET_DATE_TIME,
            OffsetDateTime::from),
    YEAR(Year.class, "2030", DateTimeFormatter.ofPattern("uuuu", Locale.ROOT), Year::from),
    YEAR_MONTH(YearMonth.class, "2030-12", DateTimeFormatter.ofPattern("uuuu-MM", Locale.ROOT), YearMonth::from),
    MONTH_DAY(MonthDay.class, "--12-31", Object::toString, MonthDay::parse),
    ZONE_OFFSET(ZoneOffset.class, "+01:00", Object::toString, ZoneOffset::of),
    PERIOD(Period.class, "P1Y6M", Object::toString, Period::parse),
    CURRENCY(
            Currency.class,
            "CHF",
            value -> Currencies.listed(value.toString()),
            code -> Currency.getInstance(Currencies.listed(code)));

    private static final int CHARACTERS_MAX = 64;

    private final Class<?> type;
    private final String example;
    private final Function<Object, String> formatter;
    private final Function<String, Object> parser;

    TextType(Class<?> type, String example, DateTimeFormatter format, TemporalQuery<?> query) {
        this(type, example, value -> format.format((TemporalAccessor) value), text -> format.parse(text, query));
    }

    TextType(Class<?> type, String example, Function<Object, String> formatter, Function<String, Object> parser) {
        this.type = type;
        this.example = example;
        this.formatter = formatter;
        this.parser = parser;
    }

    public Class<?> type() {
        return type;
    }

    /** For messages and schemas: {@code a YearMonth such as "2030-12"}. */
    public String description() {
        return (name().startsWith("O") ? "an " : "a ") + type.getSimpleName() + " such as \"" + example + "\"";
    }

    /** The canonical text of a value. */
    public String format(Object value) {
        return formatter.apply(type.cast(value));
    }

    /** Reads any spelling. It throws a {@code DateTimeException} or an {@link IllegalArgumentException} for other text. */
    public Object parse(String text) {
        checkArgument(text.length() <= CHARACTERS_MAX, "expected at most %s characters", CHARACTERS_MAX);
        return parser.apply(text);
    }

    /** The type for a form of the schema, if it is one of these. */
    public static Optional<TextType> named(String form) {
        return Stream.of(values()).filter(each -> each.name().equals(form)).findFirst();
    }
}
