/**
 * Values that all other packages share: digests, identities, the genesis, quorum sizes and limits. It imports no other
 * package of the API.
 *
 * <p>Stability: <b>stable</b>.
 */
@NullMarked
package org.kingcobra.bft.model;

import org.jspecify.annotations.NullMarked;
