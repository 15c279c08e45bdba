package org.kingcobra.sim.jqwik;

import static com.google.common.base.Preconditions.checkArgument;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.FieldMask;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.state.MalformedStateException;

/** Records that jqwik draws from their types. */
public class RecordArbitrariesProperties {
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

    /** It has every kind of shape. */
    public record Everything(Numbers numbers, Ids ids, Times times, Nested nested) {}

    record Add(int amount) implements Command<Long> {}

    record Sum() implements Query<Long> {}

    record Due() {}

    static final class Adder {
        Adder(Definition service) {
            service.command(Add.class, (add, call) -> 0L);
            service.query(Sum.class, sum -> 0L);
            service.timer(Due.class, (due, call) -> {});
        }
    }

    @Provide
    Arbitrary<Everything> everything() {
        return RecordArbitraries.of(Everything.class);
    }

    @Property(tries = 200)
    void everyDrawnValueCanBeSent(@ForAll("everything") Everything value) throws MalformedStateException {
        RecordCodec<Everything> codec = RecordCodec.of(Everything.class);

        assertEquals(value, codec.decodeRequest(codec.encode(value), RecordCodec.NEWEST));
    }

    @Example
    void requestsAreTheCommandsAndQueriesWithSmallAndLargeNumbers() {
        List<Request<?>> drawn = RecordArbitraries.requests(Services.mount(Adder::new))
                .sampleStream()
                .limit(2_000)
                .toList();

        assertEquals(
                Set.of(Add.class, Sum.class),
                drawn.stream().map(Object::getClass).collect(Collectors.toSet()));
        assertTrue(drawn.contains(new Add(3)));
        assertTrue(drawn.stream().anyMatch(request -> request instanceof Add add && add.amount() < -1_000));
    }
}
