/**
 * Admission by progress: the envelopes that wait for their order, and who is served next (docs/PROTOCOL.md, "Admission").
 * The package knows no message, no membership and no clock. {@code RequestPool} is its one door.
 */
@NullMarked
package org.kingcobra.bft.internal.pool;

import org.jspecify.annotations.NullMarked;
