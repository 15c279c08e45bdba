package org.kingcobra.mac.exchange;

import java.util.List;
import org.kingcobra.bft.Status;
import org.kingcobra.bft.Statuses;

/** Why the exchange refuses a command. Coins that cannot move are refused with the ledger's status. */
public enum ExchangeStatus implements Status {
    /** Ask the authority to list the stock. */
    ONLY_THE_AUTHORITY_LISTS(700),
    /** Choose another symbol. */
    STOCK_ALREADY_LISTED(701),
    /** The ledger has no coins of this value. */
    TICK_IS_NO_DENOMINATION(702),
    /** The exchange has {@link StockExchange#STOCKS_MAX} stocks. */
    TOO_MANY_STOCKS(703),
    /** No stock has this symbol. */
    STOCK_UNKNOWN(704),
    /** The group has not agreed on a time. Try again. */
    EXCHANGE_HAS_NO_TIME_YET(705),
    /** A bid needs price times quantity coins of one tick each. An ask needs none. */
    COINS_DO_NOT_FIT_THE_ORDER(706),
    /** The seller has fewer shares outside open orders. */
    TOO_FEW_SHARES(707),
    /** Cancel an order first, or use immediate-or-cancel. */
    TOO_MANY_OPEN_ORDERS(708),
    /** No resting order yields its place to this sender. Immediate-or-cancel still works. */
    BOOK_IS_FULL(709),
    /** The sender has no open order with this id. */
    ORDER_UNKNOWN(710),
    /** Cancel the order to free its coins. */
    ESCROW_BACKS_AN_ORDER(711);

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
