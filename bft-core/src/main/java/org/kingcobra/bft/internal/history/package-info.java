/** Keeps all batches of a group in a folder, and executes them again (docs/how-to/audit-the-history.md). */
@NullMarked
package org.kingcobra.bft.internal.history;

import org.jspecify.annotations.NullMarked;
