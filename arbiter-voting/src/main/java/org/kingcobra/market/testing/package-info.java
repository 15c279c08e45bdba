/** Simulated workers, with which a property-based test reaches the code that handles the answers to a service's jobs. */
@NullMarked
package org.kingcobra.market.testing;

import org.jspecify.annotations.NullMarked;
