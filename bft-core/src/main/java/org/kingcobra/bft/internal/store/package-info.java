/**
 * Sorted maps whose entries lie in immutable pages on disk: a log-structured merge tree (O'Neil et al., 1996) for each range of
 * keys. Merging is part of execution, as in TigerBeetle, so all replicas have equal pages. See docs/explanation/state-on-disk.md.
 */
@NullMarked
package org.kingcobra.bft.internal.store;

import org.jspecify.annotations.NullMarked;
