/** The text forms of currencies, keys and types, which are part of the signed format. */
@NullMarked
package org.kingcobra.bft.internal.util.text;

import org.jspecify.annotations.NullMarked;
