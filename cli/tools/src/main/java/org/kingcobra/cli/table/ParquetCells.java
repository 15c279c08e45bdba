package org.kingcobra.cli.table;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.time.temporal.ChronoUnit;
import java.time.temporal.JulianFields;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.apache.parquet.column.ColumnReader;
import org.apache.parquet.schema.LogicalTypeAnnotation.DateLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.DecimalLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.EnumLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.IntLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.JsonLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.StringLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimeLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.TimestampLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.UUIDLogicalTypeAnnotation;
import org.apache.parquet.schema.LogicalTypeAnnotation.UnknownLogicalTypeAnnotation;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.apache.parquet.schema.Type;

/**
 * Turns a Parquet value into the text that a CSV export would hold. The logical type determines the value's meaning.
 */
final class ParquetCells {
    private static final DateTimeFormatter TIMESTAMP = new DateTimeFormatterBuilder()
            .append(DateTimeFormatter.ISO_LOCAL_DATE)
            .appendLiteral(' ')
            .append(DateTimeFormatter.ISO_LOCAL_TIME)
            .toFormatter(Locale.ROOT)
            .withZone(ZoneOffset.UTC);
    private static final String UTC = "+00";
    private static final int DOUBLE_DIGITS = 16;

    private ParquetCells() {}

    /** The decoder of a column's current value; empty for structs, lists, maps and types that have no text. */
    static Optional<Function<ColumnReader, String>> decoder(Type type) {
        if (!type.isPrimitive() || type.isRepetition(Type.Repetition.REPEATED)) {
            return Optional.empty();
        }
        PrimitiveTypeName physical = type.asPrimitiveType().getPrimitiveTypeName();
        return switch (type.getLogicalTypeAnnotation()) {
            case null -> Optional.of(value -> plain(value, physical));
            case UnknownLogicalTypeAnnotation _ -> Optional.of(value -> plain(value, physical));
            case StringLogicalTypeAnnotation _, EnumLogicalTypeAnnotation _, JsonLogicalTypeAnnotation _ ->
                Optional.of(value -> value.getBinary().toStringUsingUTF8().strip());
            case IntLogicalTypeAnnotation integer ->
                Optional.of(value -> integer.isSigned() ? plain(value, physical) : unsigned(value, physical));
            case DecimalLogicalTypeAnnotation decimal ->
                Optional.of(value -> new BigDecimal(whole(value, physical), decimal.getScale()).toPlainString());
            case DateLogicalTypeAnnotation _ ->
                Optional.of(value -> LocalDate.ofEpochDay(value.getInteger()).toString());
            case TimestampLogicalTypeAnnotation time ->
                Optional.of(value -> TIMESTAMP.format(Instant.EPOCH.plus(
                                value.getLong(),
                                ChronoUnit.valueOf(time.getUnit().name())))
                        + (time.isAdjustedToUTC() ? UTC : ""));
            case TimeLogicalTypeAnnotation time ->
                Optional.of(value -> DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.MIDNIGHT.plus(
                        whole(value, physical).longValue(),
                        ChronoUnit.valueOf(time.getUnit().name()))));
            case UUIDLogicalTypeAnnotation _ -> Optional.of(ParquetCells::uuid);
            default -> Optional.empty();
        };
    }

    private static String plain(ColumnReader value, PrimitiveTypeName physical) {
        return switch (physical) {
            case BOOLEAN -> Boolean.toString(value.getBoolean());
            case INT32 -> Integer.toString(value.getInteger());
            case INT64 -> Long.toString(value.getLong());
            case FLOAT -> withoutExponent(Float.toString(value.getFloat()));
            case DOUBLE -> withoutExponent(Double.toString(value.getDouble()));
            case INT96 -> int96(value.getBinary().toByteBuffer().order(ByteOrder.LITTLE_ENDIAN));
            case BINARY, FIXED_LEN_BYTE_ARRAY ->
                "0x" + HexFormat.of().formatHex(value.getBinary().getBytes());
        };
    }

    /**
     * Java writes 1.7E9, which is not read as a time or an id. From 10^16 on a double has lost digits, so the exponent
     * stays and shows that, as in a CSV export.
     */
    private static String withoutExponent(String number) {
        int mark = number.indexOf('E');
        if (mark < 0 || number.charAt(mark + 1) == '-') {
            return number;
        }
        return Integer.parseInt(number.substring(mark + 1)) < DOUBLE_DIGITS
                ? new BigDecimal(number).toPlainString()
                : number.replace("E", "e+");
    }

    private static String unsigned(ColumnReader value, PrimitiveTypeName physical) {
        return physical == PrimitiveTypeName.INT32
                ? Integer.toUnsignedString(value.getInteger())
                : Long.toUnsignedString(value.getLong());
    }

    private static BigInteger whole(ColumnReader value, PrimitiveTypeName physical) {
        return switch (physical) {
            case INT32 -> BigInteger.valueOf(value.getInteger());
            case INT64 -> BigInteger.valueOf(value.getLong());
            default -> new BigInteger(value.getBinary().getBytes());
        };
    }

    /** The timestamp of Spark, Hive and Impala: nanoseconds of the day, then the Julian day. */
    private static String int96(ByteBuffer bytes) {
        long nanos = bytes.getLong();
        LocalDate day = LocalDate.EPOCH.with(JulianFields.JULIAN_DAY, bytes.getInt());
        return TIMESTAMP.format(day.atStartOfDay(ZoneOffset.UTC).plusNanos(nanos)) + UTC;
    }

    private static String uuid(ColumnReader value) {
        ByteBuffer bytes = value.getBinary().toByteBuffer().order(ByteOrder.BIG_ENDIAN);
        return new UUID(bytes.getLong(), bytes.getLong()).toString();
    }
}
