/** The first layer: the replicated collections, their pages, the write-ahead log and state transfer. */
@NullMarked
package org.kingcobra.bft.internal.storage;

import org.jspecify.annotations.NullMarked;
