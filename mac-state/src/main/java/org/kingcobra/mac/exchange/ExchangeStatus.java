package org.kingcobra.mac.exchange;

/** Why the exchange refuses a command. Assets that cannot move are refused with the ledger's status. */
public enum ExchangeStatus {
    /** The client is under a sentence of the court. */
    SUSPENDED,
    /** Ask the authority to list the stock. */
    ONLY_THE_AUTHORITY_LISTS,
    /** An asset has only one listing. */
    STOCK_ALREADY_LISTED,
    /** The exchange has {@link StockExchange#STOCKS_MAX} stocks. */
    TOO_MANY_STOCKS,
    /** No stock has this symbol. */
    STOCK_UNKNOWN,
    /** The group has not agreed on a time. Try again. */
    EXCHANGE_HAS_NO_TIME_YET,
    /** Cancel an order first, or use immediate-or-cancel. */
    TOO_MANY_OPEN_ORDERS,
    /** The book is full, and this sender cannot displace any resting order. Immediate-or-cancel still works. */
    BOOK_IS_FULL,
    /** The sender has no open order with this id. */
    ORDER_UNKNOWN,
    /** The order is worth more than all of its currency that may exist. */
    ORDER_EXCEEDS_SUPPLY
}
