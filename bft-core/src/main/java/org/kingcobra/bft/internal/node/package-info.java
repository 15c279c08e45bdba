/** A whole replica and a whole client, as deterministic state machines. */
@NullMarked
package org.kingcobra.bft.internal.node;

import org.jspecify.annotations.NullMarked;
