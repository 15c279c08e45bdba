/**
 * Meters and observations of replicas and clients. No other package of this module needs Micrometer.
 */
@NullMarked
package org.kingcobra.bft.metrics;

import org.jspecify.annotations.NullMarked;
