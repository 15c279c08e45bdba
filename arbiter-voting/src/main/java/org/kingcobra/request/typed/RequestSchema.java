package org.kingcobra.request.typed;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.util.Optional;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.request.MarketCommands.DefineType;
import org.kingcobra.request.MarketLimits;
import org.kingcobra.request.TypeId;

/**
 * A request type whose orders and goods are records, or other types that {@link RecordCodec} takes (M-REQ-03). Buyers and
 * sellers share it as a constant. An encoded order or delivery has at most {@link MarketLimits#BODY_BYTES} bytes.
 *
 * @param <O> the order
 * @param <G> the goods
 */
public final class RequestSchema<O, G> {
    private final DefineType definition;
    private final RecordCodec<O> orders;
    private final RecordCodec<G> goods;

    private RequestSchema(TypeId type, String name, RecordCodec<O> orders, RecordCodec<G> goods) {
        this.orders = orders;
        this.goods = goods;
        Digest digest = Digest.of(orders.fingerprint(RecordCodec.NEWEST)
                .bytes()
                .concat(goods.fingerprint(RecordCodec.NEWEST).bytes()));
        definition = new DefineType(type, name, Optional.of(digest));
    }

    /**
     * Describes a type. {@link TypedMarket#define} registers it.
     *
     * @throws IllegalArgumentException if the number or name is invalid, or a class cannot be encoded
     */
    public static <O, G> RequestSchema<O, G> of(int typeNumber, String name, Class<O> order, Class<G> goods) {
        return new RequestSchema<>(new TypeId(typeNumber), name, RecordCodec.of(order), RecordCodec.of(goods));
    }

    public TypeId type() {
        return definition.type();
    }

    public String name() {
        return definition.name();
    }

    /** The SHA-256 of both {@link RecordCodec#fingerprint fingerprints}, which the market records. */
    public Digest digest() {
        return definition.schema().orElseThrow();
    }

    DefineType definition() {
        return definition;
    }

    RecordCodec<O> orders() {
        return orders;
    }

    RecordCodec<G> goods() {
        return goods;
    }

    /** @throws IllegalArgumentException if the value cannot be encoded, or is too large */
    <T> ByteString encode(RecordCodec<T> codec, T value) {
        ByteString bytes = codec.encode(value);
        checkArgument(
                bytes.size() <= MarketLimits.BODY_BYTES,
                "expected a %s of at most %s bytes for %s, got %s",
                codec.name(),
                MarketLimits.BODY_BYTES,
                name(),
                bytes.size());
        return bytes;
    }
}
