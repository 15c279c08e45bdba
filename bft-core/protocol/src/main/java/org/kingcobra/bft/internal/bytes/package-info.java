/** Helpers for bytes: hexadecimal text, hashing, and parsing Protocol Buffers within bounds. */
@NullMarked
package org.kingcobra.bft.internal.bytes;

import org.jspecify.annotations.NullMarked;
