/**
 * Applies the batches that consensus has decided to the replicated state, and produces the replies and events.
 *
 * <p>Start reading at {@link BatchExecutor}. It executes each operation exactly once, routes it to its service, and
 * lets services call each other. Each batch extends a hash chain, by which replicas and clients detect diverging
 * results. {@link AgreedTime} provides the clock that services see, and {@link BatchValidation} decides whether a
 * proposed batch may be ordered.
 *
 * <p>All correct replicas must compute identical bytes, so the code uses no threads, local clocks or files. Comments
 * cite the rule numbers of {@code docs/internals/protocol.md}. This package is internal and may change in any
 * release.
 */
@NullMarked
package org.kingcobra.bft.internal.execution;

import org.jspecify.annotations.NullMarked;
