package org.kingcobra.bft.schema;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.apiguardian.api.API;

/**
 * Qualifies the names of a type and its nested types, or of all types of a package. A request or event travels under its
 * name, which must be unique in a group: {@code Offer} without this annotation, {@code market.Offer} with it.
 *
 * <p>A {@code package-info.java} among the tests hides that of the main code, and with it the namespace of the package.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.PACKAGE})
@API(status = API.Status.STABLE)
public @interface Namespace {
    /** One lower-case word. */
    String value();
}
