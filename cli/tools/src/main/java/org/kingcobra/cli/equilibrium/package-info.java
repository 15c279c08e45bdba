/** The command {@code equilibrium}: reads or draws Fisher markets and prints their certified solutions. */
@NullMarked
package org.kingcobra.cli.equilibrium;

import org.jspecify.annotations.NullMarked;
