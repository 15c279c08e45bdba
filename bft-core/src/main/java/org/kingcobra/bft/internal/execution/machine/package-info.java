/**
 * The life cycle of users' state machines, and the snapshots of those with a database. Folders and the thread that writes a
 * snapshot are here, and no page depends on them.
 */
@NullMarked
package org.kingcobra.bft.internal.execution.machine;

import org.jspecify.annotations.NullMarked;
