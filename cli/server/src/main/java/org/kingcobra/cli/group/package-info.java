/** The commands that make, run, watch and change a group on several machines. */
@NullMarked
package org.kingcobra.cli.group;

import org.jspecify.annotations.NullMarked;
