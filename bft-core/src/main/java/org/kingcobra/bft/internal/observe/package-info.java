/** Intercepts and names the calls of a client. It needs no metrics library. */
@NullMarked
package org.kingcobra.bft.internal.observe;

import org.jspecify.annotations.NullMarked;
