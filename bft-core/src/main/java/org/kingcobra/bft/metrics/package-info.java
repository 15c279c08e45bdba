/**
 * {@link ReplicaMeters}: the only class that needs Micrometer.
 *
 * <p>Stability: <b>stable</b>.
 */
@NullMarked
package org.kingcobra.bft.metrics;

import org.jspecify.annotations.NullMarked;
