package org.kingcobra.market;

import java.util.Optional;
import org.apiguardian.api.API;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.Omittable;
import org.kingcobra.bft.schema.Since;

/**
 * The conditions that a buyer attaches to an order. The market refuses the order unless all of them can be met.
 *
 * @param schema the schema that the body follows; it must equal that of the type
 * @param typeTerms the terms that the buyer expects of the type; if empty, those with which the type is defined
 * @param warrantyPercent the least warranty, in percent of the price, up to 1,000. If empty, it is
 *     {@value #DEFAULT_WARRANTY_PERCENT} for a type with a dispute window. Other types have no warranty
 * @param sizes the size limits of the type, which the buyer accepts; if empty, {@link SizeLimits#DEFAULT}
 */
@API(status = API.Status.STABLE)
public record OrderTerms(
        Optional<Digest> schema,
        Optional<TypeTerms> typeTerms,
        Optional<Integer> warrantyPercent,
        @Since(2) @Omittable Optional<SizeLimits> sizes) {
    /** Offers give a warranty of twice the price, and orders ask for it, unless they name another. */
    public static final int DEFAULT_WARRANTY_PERCENT = 200;

    /** The terms of an order that names none. */
    public static final OrderTerms DEFAULT = new OrderTerms(Optional.empty(), Optional.empty(), Optional.empty());

    /** Checks the values. */
    public OrderTerms {
        warrantyPercent.ifPresent(MarketArguments::warranty);
        sizes = SizeLimits.unlessDefault(sizes);
    }

    /**
     * Terms for a type with the default size limits.
     *
     * @param schema the schema that the body follows
     * @param typeTerms the terms that the buyer expects of the type
     * @param warrantyPercent the least warranty, in percent of the price
     */
    public OrderTerms(Optional<Digest> schema, Optional<TypeTerms> typeTerms, Optional<Integer> warrantyPercent) {
        this(schema, typeTerms, warrantyPercent, Optional.empty());
    }

    /**
     * Expects these terms of a type without a schema, and the default warranty.
     *
     * @param seen the terms of the type, as the buyer has read them
     * @return the terms of the order
     */
    public static OrderTerms of(TypeTerms seen) {
        return new OrderTerms(Optional.empty(), Optional.of(seen), Optional.empty());
    }

    /**
     * The same terms with another least warranty.
     *
     * @param percent the least warranty, in percent of the price
     * @return the changed terms
     */
    public OrderTerms withWarrantyPercent(int percent) {
        return new OrderTerms(schema, typeTerms, Optional.of(percent), sizes);
    }

    /**
     * The same terms for a type with these size limits.
     *
     * @param limits the size limits of the type
     * @return the changed terms
     */
    public OrderTerms withSizes(SizeLimits limits) {
        return new OrderTerms(schema, typeTerms, warrantyPercent, Optional.of(limits));
    }

    boolean allowsWarranty(ServiceOffer offer, TypeTerms type) {
        return offer.warranty() >= warranty(offer.price(), warrantyPercent, type);
    }

    static long warranty(long price, Optional<Integer> percent, TypeTerms type) {
        return Math.ceilDiv(price * percent.orElse(type.isDisputable() ? DEFAULT_WARRANTY_PERCENT : 0), 100);
    }
}
