/** The commands that create, run, monitor and change a group on several machines. */
@NullMarked
package org.kingcobra.cli.group;

import org.jspecify.annotations.NullMarked;
