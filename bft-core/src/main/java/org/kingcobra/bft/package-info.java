/**
 * The public API: write a {@code StateMachine} (or a {@code Service} that composes with others), start a
 * {@code ReplicaGroup}, talk to it through a {@code Client}. No signature names a type from {@code internal}. Open
 * {@code StateMachine} first.
 */
@NullMarked
package org.kingcobra.bft;

import org.jspecify.annotations.NullMarked;
