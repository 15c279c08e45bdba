/** Random transfers, a ledger without a group, and plain arrays to compare it with. Open {@code LoneLedger} first. */
@NullMarked
package org.kingcobra.bench.ledger;

import org.jspecify.annotations.NullMarked;
