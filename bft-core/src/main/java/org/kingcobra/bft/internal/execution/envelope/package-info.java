/**
 * A replica's cache of authenticated envelopes, and the limits that all replicas apply to their operations.
 *
 * <p>The code is deterministic, and does not depend on the executor.
 */
@NullMarked
package org.kingcobra.bft.internal.execution.envelope;

import org.jspecify.annotations.NullMarked;
