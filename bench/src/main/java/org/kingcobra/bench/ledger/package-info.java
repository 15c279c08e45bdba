/** Random transfers, the clients that send them, and a ledger without a group. Open {@code LoneLedger} first. */
@NullMarked
package org.kingcobra.bench.ledger;

import org.jspecify.annotations.NullMarked;
