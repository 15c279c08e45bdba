/**
 * The public API: {@code Replicas} starts a {@code ReplicaGroup}, and a {@code Client} calls it. No signature names a
 * type from {@code internal}. Write a service with {@code org.kingcobra.bft.service}, or as a {@code StateMachine} that
 * brings its own bytes.
 */
@NullMarked
package org.kingcobra.bft;

import org.jspecify.annotations.NullMarked;
