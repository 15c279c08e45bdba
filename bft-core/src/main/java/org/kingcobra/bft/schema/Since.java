package org.kingcobra.bft.schema;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.apiguardian.api.API;

/**
 * Marks a field, an enum constant or a record that a later version of a service adds. Until that version is in force, it
 * does not exist, so old and new replicas behave alike (docs/how-to/upgrade.md).
 *
 * <ul>
 *   <li>A new <em>field</em> follows the older ones. It is a number, text, enum, list, set, map or {@code Optional}. Before its
 *       version, it is stored and sent as zero or empty, and a request that sets it is refused.
 *   <li>A new <em>enum constant</em> follows the older ones. Before its version, it cannot be stored or sent.
 *   <li>A new <em>record</em> is a request, an event, a timer or a case of a sealed interface. Before its version, the
 *       request is refused, the event is not published, the timer is not set, and the case cannot be stored or sent.
 *   <li>A new <em>sealed interface</em> within an older one makes all its cases new.
 * </ul>
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.RECORD_COMPONENT, ElementType.FIELD})
@API(status = API.Status.STABLE)
public @interface Since {
    /** The version of the service, from 1. */
    int value();
}
