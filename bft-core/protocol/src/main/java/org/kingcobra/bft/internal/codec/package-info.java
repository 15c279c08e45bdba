/** The interface by which a value of the replicated state is encoded. */
@NullMarked
package org.kingcobra.bft.internal.codec;

import org.jspecify.annotations.NullMarked;
