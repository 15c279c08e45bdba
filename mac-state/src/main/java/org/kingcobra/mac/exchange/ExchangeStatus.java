package org.kingcobra.mac.exchange;

import java.util.List;
import org.kingcobra.bft.Status;
import org.kingcobra.bft.Statuses;

/** Why the exchange refuses a command. Coins that cannot move are refused with the ledger's status. */
public enum ExchangeStatus implements Status {
    /** Ask the authority to list the stock. */
    ONLY_THE_AUTHORITY_LISTS(600),
    /** Choose another symbol. */
    STOCK_ALREADY_LISTED(601),
    /** The ledger has no coins of this value. */
    TICK_IS_NO_DENOMINATION(602),
    /** The exchange has {@link StockExchange#STOCKS_MAX} stocks. */
    TOO_MANY_STOCKS(603),
    /** No stock has this symbol. */
    STOCK_UNKNOWN(604),
    /** The group has not agreed on a time. Try again. */
    EXCHANGE_HAS_NO_TIME_YET(605),
    /** A bid needs price times quantity coins of one tick each. An ask needs none. */
    COINS_DO_NOT_FIT_THE_ORDER(606),
    /** The seller has fewer shares outside open orders. */
    TOO_FEW_SHARES(607),
    /** Cancel an order first, or use immediate-or-cancel. */
    TOO_MANY_OPEN_ORDERS(608),
    /** No resting order yields its place to this sender. Immediate-or-cancel still works. */
    BOOK_IS_FULL(609),
    /** The sender has no open order with this id. */
    ORDER_UNKNOWN(610),
    /** Cancel the order to free its coins. */
    ESCROW_BACKS_AN_ORDER(611);

    /** Names these statuses to {@link Statuses}. */
    public static final class Catalogue implements Statuses.Catalogue {
        @Override
        public List<Status> statuses() {
            return List.of(values());
        }
    }

    private final int code;

    ExchangeStatus(int code) {
        this.code = code;
    }

    @Override
    public int code() {
        return code;
    }
}
