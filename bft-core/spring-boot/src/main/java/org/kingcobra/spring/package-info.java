/**
 * The Spring Boot starter. See docs/how-to/use-spring-boot.md.
 */
@NullMarked
package org.kingcobra.spring;

import org.jspecify.annotations.NullMarked;
