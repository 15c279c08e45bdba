package org.kingcobra.bft.schema;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.apiguardian.api.API;

/**
 * Marks a record field that a later version of a service renames, for schema evolution without downtime.
 *
 * <pre>{@code
 * record Account(@Renamed(from = "owner", since = 2) String holder, long balance) {}
 * }</pre>
 *
 * <p>The field must keep its position in the record. Stored data then remains unchanged, and clients with the old
 * record continue to work. JSON uses the old name until the service version that renames the field is active.
 * Afterwards, answers use the new name, and requests may use either.
 *
 * <p>Keep the annotation in all later releases. If you rename the field again, add a second annotation.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
@Repeatable(Renamed.All.class)
@API(status = API.Status.STABLE)
public @interface Renamed {
    /**
     * Returns the field's previous name.
     *
     * @return the name in the version before {@link #since}
     */
    String from();

    /**
     * Returns the version of the service that renames the field.
     *
     * @return a version later than the one that added the field
     */
    int since();

    /** The container for repeated {@link Renamed} annotations, which the compiler generates. */
    @Documented
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.RECORD_COMPONENT)
    @interface All {
        /**
         * Returns the field's annotations.
         *
         * @return one annotation for each change of name
         */
        Renamed[] value();
    }
}
