/** Helpers for bytes, protocol buffers, security providers and folder locks. They import no other package of ours. */
@NullMarked
package org.kingcobra.bft.internal.util;

import org.jspecify.annotations.NullMarked;
