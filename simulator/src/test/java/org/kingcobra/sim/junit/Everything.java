package org.kingcobra.sim.junit;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import com.google.protobuf.FieldMask;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.Currency;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.UUID;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/** A record with every kind of shape. */
record Everything(Numbers numbers, Ids ids, Times times, Nested nested, Dates dates, Tables tables) {
    enum Color {
        RED,
        GREEN
    }

    sealed interface Tree {}

    record Leaf() implements Tree {}

    record Fork(Tree left, Tree right) implements Tree {}

    record Positive(int value) {
        Positive {
            checkArgument(value > 0);
        }
    }

    record Numbers(boolean flag, byte tiny, short small, char letter, long large, float single, double twice) {}

    record Ids(ClientId client, Digest digest, UUID uuid, BigDecimal price, BigInteger count, ByteString bytes) {}

    record Times(Duration duration, Instant instant, LocalDate date) {}

    record Dates(
            OffsetDateTime at,
            OffsetTime opens,
            LocalDateTime local,
            LocalTime time,
            Year year,
            YearMonth month,
            MonthDay day,
            Period period,
            ZoneOffset offset) {}

    record Tables(
            Map<Currency, List<Long>> prices,
            Set<Color> colors,
            NavigableMap<String, Set<Integer>> natural,
            SortedSet<Positive> records,
            SortedMap<Positive, Color> byRecord) {}

    record Nested(List<Optional<String>> texts, Color color, Tree tree, Positive positive, FieldMask mask) {}
}
