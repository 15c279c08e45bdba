package org.kingcobra.bft.schema;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.apiguardian.api.API;

/**
 * Marks a field that a later version of a service changes to a wider integer type, such as from {@code int} to {@code long}.
 *
 * <pre>{@code
 * record Account(String owner, @Widened(from = int.class, since = 2) long balance) {}
 * }</pre>
 *
 * <p>On a list, a set or an {@code Optional} it applies to the elements, and on a map to the values. No stored byte changes,
 * also in keys and indexes. Until the version is active, a request with a larger number is refused, and a handler that
 * stores or returns one fails. A client with the old record throws only for a number that does not fit. Keep the annotation
 * in all later releases, and add another one if you widen the field again.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
@Repeatable(Widened.All.class)
@API(status = API.Status.STABLE)
public @interface Widened {
    /** The type that the field had before: {@code byte}, {@code short}, {@code int}, or one of their boxes. */
    Class<?> from();

    /** The version of the service that makes the change. It is later than the version that added the field. */
    int since();

    /** Holds repeated annotations. The compiler writes it. */
    @Documented
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.RECORD_COMPONENT)
    @interface All {
        /** One for each change. */
        Widened[] value();
    }
}
