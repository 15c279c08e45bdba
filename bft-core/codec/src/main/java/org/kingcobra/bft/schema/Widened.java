package org.kingcobra.bft.schema;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.apiguardian.api.API;

/**
 * Marks a record field that a later version of a service changes to a wider integer type, such as from {@code int} to
 * {@code long}.
 *
 * <pre>{@code
 * record Account(String owner, @Widened(from = int.class, since = 2) long balance) {}
 * }</pre>
 *
 * <p>On a list, a set or an {@code Optional}, the annotation applies to the elements, and on a map to the values.
 * Stored data requires no migration, even in keys and indexes.
 *
 * <p>Until the service version that widens the field is active, numbers must fit the old type. A request with a larger
 * number is refused, and a handler that stores or returns one fails. Afterwards, a client with the old record throws
 * only if it receives a number that does not fit.
 *
 * <p>Keep the annotation in all later releases. If you widen the field again, add a second annotation.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
@Repeatable(Widened.All.class)
@API(status = API.Status.STABLE)
public @interface Widened {
    /**
     * Returns the field's previous type.
     *
     * @return {@code byte}, {@code short}, {@code int}, or one of their wrapper classes
     */
    Class<?> from();

    /**
     * Returns the version of the service that widens the field.
     *
     * @return a version later than the one that added the field
     */
    int since();

    /** The container for repeated {@link Widened} annotations, which the compiler generates. */
    @Documented
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.RECORD_COMPONENT)
    @interface All {
        /**
         * Returns the field's annotations.
         *
         * @return one annotation for each change of type
         */
        Widened[] value();
    }
}
