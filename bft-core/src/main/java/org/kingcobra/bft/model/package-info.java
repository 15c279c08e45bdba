/** Values that all other packages share: digests, identities, the genesis, quorum sizes and limits. Imports nothing of ours. */
@NullMarked
package org.kingcobra.bft.model;

import org.jspecify.annotations.NullMarked;
