/**
 * {@link ReplicaMeters}: the only class that needs Micrometer.
 */
@NullMarked
package org.kingcobra.bft.metrics;

import org.jspecify.annotations.NullMarked;
