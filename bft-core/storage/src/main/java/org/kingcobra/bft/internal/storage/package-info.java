/**
 * The storage engine: replicated collections, their pages, the write-ahead log and state transfer. This package has what
 * all stored files share: their {@link Release}, their permissions and the lock on their folder.
 */
@NullMarked
package org.kingcobra.bft.internal.storage;

import org.jspecify.annotations.NullMarked;
