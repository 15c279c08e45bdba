/** Simulated arbiters, with which a property-based test reaches the code that handles a service's verdicts. */
@NullMarked
package org.kingcobra.court.testing;

import org.jspecify.annotations.NullMarked;
