package org.kingcobra.mac.exchange;

import java.util.List;
import org.kingcobra.bft.Statuses;
import org.kingcobra.bft.model.Reason;

/** The explanations of the exchange. Sentences may be reworded freely, but names and arguments are signed, and never change. */
enum ExchangeReason implements Reason {
    ORDER_VALUE_LIMIT("expected an order worth at most {0}: split it"),
    ;

    private final String sentence;

    ExchangeReason(String sentence) {
        this.sentence = sentence;
    }

    @Override
    public String sentence() {
        return sentence;
    }

    /** Registers these reasons with {@link Statuses}. */
    public static final class Catalog implements Statuses.Catalog {
        @Override
        public List<Reason> reasons() {
            return List.of(values());
        }
    }
}
