package org.kingcobra.bft.schema;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.apiguardian.api.API;

/**
 * Marks a field that a later version of a service renames.
 *
 * <pre>{@code
 * record Account(@Renamed(from = "owner", since = 2) String holder, long balance) {}
 * }</pre>
 *
 * <p>The field keeps its position, so no stored byte changes, and clients with the old record keep working. JSON has the old
 * name until the version is active. Afterwards answers have the new name, and requests may have either. Keep the annotation
 * in all later releases, and add another one if you rename the field again.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
@Repeatable(Renamed.All.class)
@API(status = API.Status.STABLE)
public @interface Renamed {
    /** The name that the field had before. */
    String from();

    /** The version of the service that makes the change. It is later than the version that added the field. */
    int since();

    /** Holds repeated annotations. The compiler writes it. */
    @Documented
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.RECORD_COMPONENT)
    @interface All {
        /** One for each change. */
        Renamed[] value();
    }
}
