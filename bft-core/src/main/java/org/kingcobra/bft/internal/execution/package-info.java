/**
 * Pure execution: decided batches in; replies, events and a chain of digests out. The package checks signatures,
 * executes each operation exactly once, keeps agreed time and lets services compose. It has no threads, clocks or
 * files. Rule numbers are those of docs/explanation/protocol.md. Open {@link org.kingcobra.bft.internal.execution.BatchExecutor}
 * first.
 */
@NullMarked
package org.kingcobra.bft.internal.execution;

import org.jspecify.annotations.NullMarked;
