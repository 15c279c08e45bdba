/** Untrusted text in messages. */
@NullMarked
package org.kingcobra.bft.internal.text;

import org.jspecify.annotations.NullMarked;
