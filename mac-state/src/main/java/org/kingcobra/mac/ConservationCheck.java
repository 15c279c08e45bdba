package org.kingcobra.mac;

import static org.kingcobra.bft.model.Invariants.check;

import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.ChangeSetting;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.GroupSetting;
import org.kingcobra.bft.state.ReplicatedCell;
import org.kingcobra.mac.internal.ledger.Participants;

/**
 * Checks by double-entry bookkeeping that the ledger conserves money. Account balances and supply totals are updated by
 * separate calls. After every command, {@link #balance()} verifies in constant time that they still agree.
 */
final class ConservationCheck {
    private final Participants participants;
    private final GroupSetting<Long> cap;

    /** Its cap is the one under which the last coin was minted. */
    private final ReplicatedCell<Supply> supply;

    /** The change of all balances minus the change of the total held, since the books last balanced. */
    private long drift;

    ConservationCheck(Definition service, Participants participants, long firstCap) {
        cap = service.groupSetting("supplyCap", Long.toString(firstCap), ChangeSetting.wholeNumber(1, Long.MAX_VALUE));
        this.participants = participants;
        supply = service.space().cell("supply", RecordCodec.of(Supply.class), new Supply(firstCap, 0, 0, 0, 0, 0));
    }

    /** A cap below the existing value takes no coin away. It stops the mint, and applies as coins are retired. */
    Supply supply() {
        Supply last = supply.get();
        long effectiveCap = Math.max(cap.get(), last.minted() - last.retired());
        return new Supply(effectiveCap, last.minted(), last.held(), last.escrowed(), last.retired(), last.reaped());
    }

    void credit(int participant, long value) {
        participants.addToBalance(participant, value);
        drift += value;
    }

    void debit(int participant, long value) {
        participants.addToBalance(participant, -value);
        drift -= value;
    }

    void mint(long value) {
        Supply old = supply();
        long minted = Math.addExact(old.minted(), value);
        set(new Supply(old.cap(), minted, old.held() + value, old.escrowed(), old.retired(), old.reaped()));
    }

    /** Moves value from the payer's balance into escrow, or back if the value is negative. */
    void moveToEscrow(int payer, long value) {
        debit(payer, value);
        participants.addToEscrowed(payer, value);
        Supply old = supply.get();
        long escrowed = old.escrowed() + value;
        set(new Supply(old.cap(), old.minted(), old.held() - value, escrowed, old.retired(), old.reaped()));
    }

    void retire(long value) {
        Supply old = supply.get();
        long retired = old.retired() + value;
        set(new Supply(old.cap(), old.minted(), old.held() - value, old.escrowed(), retired, old.reaped()));
    }

    void reap(long value) {
        Supply old = supply.get();
        long reaped = old.reaped() + value;
        set(new Supply(old.cap(), old.minted(), old.held(), old.escrowed(), old.retired(), reaped));
    }

    private void set(Supply next) {
        check(next.isConserved(), "value is not conserved: %s", next);
        drift -= next.held() - supply.get().held();
        supply.set(next);
    }

    /** Halts the replica if value was created or lost. */
    void balance() {
        check(drift == 0, "balances gained %s more than the total held", drift);
    }

    /** Records that all changes since the books last balanced were undone. */
    void undone() {
        drift = 0;
    }
}
