/**
 * Connects typed services, whose requests are Java records, to the executor.
 *
 * <p>Start reading at {@link Dispatcher}, the interface through which the executor routes a request to a service by
 * name. {@link KeyCodec} encodes map keys as bytes that preserve their sort order, and {@link Constraints} enforces
 * Bean Validation annotations.
 *
 * <p>This code runs during execution, so it must be deterministic. Service authors use
 * {@link org.kingcobra.bft.service} instead. This package is internal and may change in any release.
 */
@NullMarked
package org.kingcobra.bft.internal.execution.typed;

import org.jspecify.annotations.NullMarked;
