/**
 * The Spring Boot starter, which runs or connects to a KingCobra group from application properties.
 *
 * <p>An application can embed a whole group, run one replica, or act only as a client. Declare your services as
 * {@link org.kingcobra.bft.Mount} beans, and inject the thread-safe {@link org.kingcobra.bft.Client} to call them.
 * Start with {@code docs/how-to/use-spring-boot.md}.
 *
 * <ul>
 *   <li>{@link KingCobraProperties} lists the properties under {@code kingcobra}.
 *   <li>{@link KingCobraAutoConfiguration} creates the beans. In most cases, your bean replaces the starter's bean of
 *       the same type.
 *   <li>{@link SqlProjection} copies a service's events into a SQL database, exactly once and in order.
 * </ul>
 */
@NullMarked
package org.kingcobra.spring;

import org.jspecify.annotations.NullMarked;
