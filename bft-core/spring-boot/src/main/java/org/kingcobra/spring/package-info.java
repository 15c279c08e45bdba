/**
 * The Spring Boot starter. See docs/how-to/use-spring-boot.md.
 *
 * <p>Stability: <b>stable</b>.
 */
@NullMarked
package org.kingcobra.spring;

import org.jspecify.annotations.NullMarked;
