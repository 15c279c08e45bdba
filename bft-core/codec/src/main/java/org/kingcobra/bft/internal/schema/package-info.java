/**
 * The parts of the codec that other modules need, but applications do not. These are the text forms of currencies, keys and
 * types, which are part of the signed format, and the rule for compiling a busy type.
 */
@NullMarked
package org.kingcobra.bft.internal.schema;

import org.jspecify.annotations.NullMarked;
