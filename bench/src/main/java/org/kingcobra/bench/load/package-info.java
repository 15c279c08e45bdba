/**
 * Measures a user's operation on a group, at fixed arrival rates. May use threads and clocks.
 * Open {@link org.kingcobra.bench.load.LoadRun} first.
 */
@NullMarked
package org.kingcobra.bench.load;

import org.jspecify.annotations.NullMarked;
