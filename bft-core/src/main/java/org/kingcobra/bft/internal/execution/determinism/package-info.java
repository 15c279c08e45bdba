/**
 * Runs the determinism check on a replica's services, and compares their code with the releases that it has run before.
 * The analysis itself is in {@link org.kingcobra.bft.internal.determinism}.
 */
@NullMarked
package org.kingcobra.bft.internal.execution.determinism;

import org.jspecify.annotations.NullMarked;
