/**
 * Replicated collections: state that can be undone, hashed page by page and moved as a snapshot. Services keep
 * everything they remember in these. Open {@link org.kingcobra.bft.state.StateSpace} first.
 *
 * <p>Stability: <b>low-level</b>. Any minor release may change it.
 */
@NullMarked
package org.kingcobra.bft.state;

import org.jspecify.annotations.NullMarked;
