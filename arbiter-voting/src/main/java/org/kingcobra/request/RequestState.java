package org.kingcobra.request;

/** Where a request stands. Each has one end, and its money goes one way with it. */
public enum RequestState {
    /** Published; the price is held in escrow. */
    OPEN,
    /** The provider's reply was accepted; the provider has the price, or gets it after the dispute window. */
    REPLIED,
    /** Nobody replied in time; the buyer has the price back. */
    EXPIRED,
    /** The provider declined it before the deadline; the buyer has the price back. */
    DECLINED
}
