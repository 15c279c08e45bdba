/**
 * Bugs that are planted on purpose, to see whether simulation finds them: each is a small change to a shipped class, made in a copy
 * of its source. Pure: no compiler, class loader, file or thread (the command line has those); open
 * {@link org.kingcobra.planted.PlantedBug} first.
 */
@NullMarked
package org.kingcobra.planted;

import org.jspecify.annotations.NullMarked;
