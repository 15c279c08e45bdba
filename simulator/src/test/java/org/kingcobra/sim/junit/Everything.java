package org.kingcobra.sim.junit;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import com.google.protobuf.FieldMask;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/** A record with every kind of shape. */
record Everything(Numbers numbers, Ids ids, Times times, Nested nested) {
    enum Colour {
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

    record Nested(List<Optional<String>> texts, Colour colour, Tree tree, Positive positive, FieldMask mask) {}
}
