package org.kingcobra.bft.schema;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.apiguardian.api.API;

/**
 * Qualifies the names of requests and events, to avoid collisions between services. A type is identified on the wire by
 * its simple name, which must be unique in the group. The annotation applies to a type and its nested types, or to all
 * types of a package.
 *
 * <pre>{@code
 * @Namespace("market")
 * public final class Market {
 *     public record Offer(String item) implements Command<Long> {} // named market.Offer instead of Offer
 * }
 * }</pre>
 *
 * <p>If you annotate a package, do not add a {@code package-info.java} for it to the test sources. That file would hide
 * the main one, so the tests would run without the namespace.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.PACKAGE})
@API(status = API.Status.STABLE)
public @interface Namespace {
    /**
     * Returns the prefix of the qualified names.
     *
     * @return one lower-case word, such as {@code market}
     */
    String value();
}
