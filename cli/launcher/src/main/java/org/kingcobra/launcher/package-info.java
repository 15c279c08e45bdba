/** The entry point of a checkout. */
@NullMarked
package org.kingcobra.launcher;

import org.jspecify.annotations.NullMarked;
