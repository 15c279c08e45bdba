package org.kingcobra.mac;

/** What can be done with a coin. */
public enum CoinCondition {
    /** Its holder can dispose of it. */
    FREE,
    /** Promised to a payee, still its payer's. */
    IN_ESCROW,
    /** Reference count 0, to be harvested. */
    RETIRED,
    /** Gone for good. */
    REAPED
}
