/** The entry point of the tools. */
@NullMarked
package org.kingcobra.tools;

import org.jspecify.annotations.NullMarked;
