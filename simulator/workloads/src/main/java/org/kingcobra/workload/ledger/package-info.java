/** The workload {@code ledger}: every request of the ledger against a naive model. Start with {@code LedgerOracle}. */
@NullMarked
package org.kingcobra.workload.ledger;

import org.jspecify.annotations.NullMarked;
