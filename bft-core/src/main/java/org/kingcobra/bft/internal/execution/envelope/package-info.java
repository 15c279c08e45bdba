/**
 * Parses and authenticates envelopes. An envelope is the signed message in which a client submits its operations. This
 * package also defines the limits that all replicas apply to those operations. Start with
 * {@link org.kingcobra.bft.internal.execution.envelope.EnvelopeCheck}.
 *
 * <p>The code is deterministic, and does not depend on the executor.
 */
@NullMarked
package org.kingcobra.bft.internal.execution.envelope;

import org.jspecify.annotations.NullMarked;
