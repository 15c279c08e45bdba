package org.kingcobra.mac;

import java.util.List;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.ledger.HopHistory.Stamp;
import org.kingcobra.mac.ledger.HopKind;

/** Takes an amount from a participant, with coins that the ledger chooses. */
final class Fines {
    private final LedgerState state;
    private final ChangeMaker selection;

    Fines(LedgerState state, ChangeMaker selection) {
        this.state = state;
        this.selection = selection;
    }

    /** Returns the value that went over: the amount, if the offender has it in free coins and the denominations allow it. */
    long fine(ClientId offenderId, ClientId beneficiaryId, long amountMax, Ordered cause) {
        int offender = state.participants.number(offenderId);
        if (offender == 0 || !state.hasRoom(2 * ChangeMaker.COINS_MAX, beneficiaryId)) {
            return 0;
        }
        Stamp stamp = new Stamp(cause.sequence(), cause.index());
        List<Integer> coins =
                selection.upTo(offender, Math.min(amountMax, state.participants.balance(offender)), stamp);
        if (coins.isEmpty()) {
            return 0;
        }
        int beneficiary = state.participants.register(beneficiaryId);
        long value = 0;
        for (int i = 0; i < coins.size(); i++) {
            state.move(coins.get(i), beneficiary, stamp, i, HopKind.TAKEN);
            value += state.value(coins.get(i));
        }
        state.books.debit(offender, value);
        state.books.credit(beneficiary, value);
        return value;
    }
}
