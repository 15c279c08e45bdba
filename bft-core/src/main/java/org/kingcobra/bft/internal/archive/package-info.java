/** Backups, recovery, and the history of all batches. */
@NullMarked
package org.kingcobra.bft.internal.archive;

import org.jspecify.annotations.NullMarked;
