package org.kingcobra.market.typed;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.court.Panel;
import org.kingcobra.court.client.Judge;
import org.kingcobra.market.MarketCommands.DefineType;
import org.kingcobra.market.SizeLimits;
import org.kingcobra.market.TypeId;
import org.kingcobra.market.TypeTerms;

/**
 * A request type whose orders and goods are records, or other types that {@link RecordCodec} takes. Buyers and sellers
 * share it as a constant. An encoded order or delivery has at most 4 KiB, unless {@link #withSizes} allows more.
 *
 * @param <O> the order
 * @param <G> the goods
 */
public final class RequestSchema<O, G> {
    private final DefineType definition;
    private final RecordCodec<O> orders;
    private final RecordCodec<G> goods;

    private RequestSchema(DefineType definition, RecordCodec<O> orders, RecordCodec<G> goods) {
        this.definition = definition;
        this.orders = orders;
        this.goods = goods;
    }

    /**
     * Describes a type. {@link TypedMarket#define} registers it.
     *
     * @throws IllegalArgumentException if the number or name is invalid, or a class cannot be encoded
     */
    public static <O, G> RequestSchema<O, G> of(int typeNumber, String name, Class<O> order, Class<G> goods) {
        RecordCodec<O> orderCodec = RecordCodec.of(order);
        RecordCodec<G> goodsCodec = RecordCodec.of(goods);
        Digest digest = Digest.of(orderCodec
                .fingerprint(RecordCodec.NEWEST)
                .bytes()
                .concat(goodsCodec.fingerprint(RecordCodec.NEWEST).bytes()));
        return new RequestSchema<>(
                new DefineType(new TypeId(typeNumber), name, Optional.of(digest)), orderCodec, goodsCodec);
    }

    /** The same type, whose price stays in escrow for at most 7 days after a reply, so that the buyer can dispute it. */
    public RequestSchema<O, G> withDisputeWindow(Duration window) {
        return with(definition.terms().withDisputeWindowMicros(TimeUnit.MICROSECONDS.convert(window)));
    }

    /** The same type on other terms. */
    public RequestSchema<O, G> with(TypeTerms terms) {
        return new RequestSchema<>(
                new DefineType(type(), name(), definition.schema(), terms, definition.sizes()), orders, goods);
    }

    /**
     * The same type with other limits on the encoded size of its orders and goods. Each open order reserves room for the
     * largest goods in its buyer's storage quota, so choose no more than the type needs.
     *
     * @throws IllegalArgumentException unless both are from 1 KiB to 256 KiB
     */
    public RequestSchema<O, G> withSizes(int orderBytes, int goodsBytes) {
        Optional<SizeLimits> sizes = Optional.of(new SizeLimits(orderBytes, goodsBytes));
        return new RequestSchema<>(
                new DefineType(type(), name(), definition.schema(), definition.terms(), sizes), orders, goods);
    }

    /**
     * A judge for the disputes of this type, which abstains from all others. It rejects each claim whose order does not
     * follow the schema. Of the others, it upholds denial, and poor goods unless they follow the schema and pass the check.
     */
    public Judge judge(BiPredicate<? super O, ? super G> isGood) {
        return matter -> {
            if (!matter.type().equals(Optional.of(type())) || !matter.subject().equals(name())) {
                return Panel.Vote.ABSTAIN;
            }
            boolean isUpheld = orders.tryDecode(matter.request())
                    .filter(order -> matter.reply()
                            .flatMap(goods::tryDecode)
                            .filter(delivered -> isGood.test(order, delivered))
                            .isEmpty())
                    .isPresent();
            return isUpheld ? Panel.Vote.UPHOLD : Panel.Vote.REJECT;
        };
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

    /** @throws IllegalArgumentException if the order cannot be encoded, or is too large */
    ByteString encode(O order) {
        ByteString bytes = orders.encode(order);
        int most = definition.sizes().orElse(SizeLimits.DEFAULT).orderBytes();
        checkArgument(
                bytes.size() <= most,
                "expected a %s of at most %s bytes for %s, got %s",
                orders.name(),
                most,
                name(),
                bytes.size());
        return bytes;
    }
}
