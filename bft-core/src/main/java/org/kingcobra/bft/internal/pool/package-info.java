/**
 * Admission by progress: the pending envelopes, and the order in which they are served (docs/explanation/admission.md).
 * The package knows no message, no membership and no clock. {@code RequestPool} is its only entry point.
 */
@NullMarked
package org.kingcobra.bft.internal.pool;

import org.jspecify.annotations.NullMarked;
