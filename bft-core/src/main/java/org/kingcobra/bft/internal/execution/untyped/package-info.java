/**
 * The layer under typed services and state machines, in which a request is a service's tag and a serialized payload. The
 * library, its tools and its tests use it. Applications do not.
 */
@NullMarked
package org.kingcobra.bft.internal.execution.untyped;

import org.jspecify.annotations.NullMarked;
