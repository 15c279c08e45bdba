package org.kingcobra.bft;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.apiguardian.api.API;

/**
 * Suppresses the determinism check for code that cannot affect the replicated state, such as a clock reading that only
 * feeds a metric, or the getter of a cache whose entries follow from their keys.
 *
 * <p>The exemption covers the annotated method, its lambdas and everything that it calls. On a class, it covers every
 * method. Move the exempt call into a small method, so that the remaining code is still checked. See
 * docs/reference/determinism.md.
 */
@Documented
@Retention(RetentionPolicy.CLASS)
@Target({ElementType.METHOD, ElementType.CONSTRUCTOR, ElementType.TYPE})
@API(status = API.Status.STABLE)
public @interface DeterminismExemption {
    /**
     * Explains why all replicas still compute the same state and answers.
     *
     * @return the justification; if it is blank, the annotation has no effect
     */
    String value();
}
