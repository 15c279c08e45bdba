/** Logging from the handlers of replicated services. */
@NullMarked
package org.kingcobra.bft.logging;

import org.jspecify.annotations.NullMarked;
