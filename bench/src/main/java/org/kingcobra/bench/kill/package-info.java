/**
 * Kills replica processes under load, and compares the state with the acknowledged operations. May use threads and clocks.
 * Open {@link org.kingcobra.bench.kill.ProcessGroup} first.
 */
@NullMarked
package org.kingcobra.bench.kill;

import org.jspecify.annotations.NullMarked;
