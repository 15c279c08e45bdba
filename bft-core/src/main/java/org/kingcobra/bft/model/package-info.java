/**
 * Values that all other packages share: digests, identities, the genesis, quorum sizes and limits. It imports no other
 * package of the API.
 */
@NullMarked
package org.kingcobra.bft.model;

import org.jspecify.annotations.NullMarked;
