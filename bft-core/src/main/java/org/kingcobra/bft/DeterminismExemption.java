package org.kingcobra.bft;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.apiguardian.api.API;

/**
 * Exempts a method, with its lambdas and all that it calls, from the determinism check. Give the exempt call a small method
 * of its own, so that the rest stays checked. On a class, it exempts each method. See docs/reference/determinism.md.
 */
@Documented
@Retention(RetentionPolicy.CLASS)
@Target({ElementType.METHOD, ElementType.CONSTRUCTOR, ElementType.TYPE})
@API(status = API.Status.STABLE)
public @interface DeterminismExemption {
    /** Why all replicas still compute the same state and answers. A blank reason exempts nothing. */
    String value();
}
