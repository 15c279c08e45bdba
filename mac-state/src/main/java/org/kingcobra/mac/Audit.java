package org.kingcobra.mac;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import org.kingcobra.mac.internal.ledger.Coins;
import org.kingcobra.mac.ledger.HopKind;

/** Recomputes balances and totals from the coins alone, and reports where the stored values differ. */
final class Audit {
    private final LedgerState state;
    private final Escrows escrows;
    private final CoinIndex index;
    private final Map<Integer, LongPredicate> covered = new TreeMap<>();
    private final List<String> findings = new ArrayList<>();

    Audit(LedgerState state, Escrows escrows, CoinIndex index) {
        this.index = index;
        this.state = state;
        this.escrows = escrows;
    }

    /** Returns the inconsistencies, or an empty list. */
    List<String> findings() {
        TreeSet<Long> promised = new TreeSet<>();
        escrows.all()
                .values()
                .forEach(escrow -> escrow.locked().forEach(coin -> {
                    expect(promised.add(coin), "coin " + coin + " is in two escrows");
                    expect(
                            state.coins.holder(coin) == escrow.payer(),
                            "coin " + coin + " in escrow is not the payer's");
                }));
        long[] balances = new long[state.participants.size() + 1];
        long[] inEscrow = new long[balances.length];
        long held = 0;
        long escrowed = 0;
        long retired = 0;
        long reaped = 0;
        for (long coin = 1; coin <= state.coins.count(); coin++) {
            long value = state.coins.isExchanged(coin) ? 0 : state.value(coin);
            auditCoin(coin, promised.contains(coin));
            if (state.coins.isRetired(coin)) {
                retired += value;
                reaped += state.coins.isReaped(coin) ? value : 0;
            } else if (state.coins.isEscrowed(coin)) {
                escrowed += value;
                inEscrow[state.coins.holder(coin)] += value;
            } else {
                held += value;
                expect(
                        covered.computeIfAbsent(state.coins.holder(coin), index::covered)
                                .test(coin),
                        "no payment would find coin " + coin);
                balances[state.coins.holder(coin)] += value;
            }
        }
        Supply supply = state.books.supply();
        long minted = held + escrowed + retired;
        Supply counted = new Supply(supply.cap(), minted, held, escrowed, retired, reaped);
        expect(counted.equals(supply), "counted " + counted + ", kept " + supply);
        for (int number = 1; number < balances.length; number++) {
            long kept = state.participants.balance(number);
            expect(kept == balances[number], "participant " + number + " holds " + balances[number] + ", kept " + kept);
            long keptInEscrow = state.participants.escrowed(number);
            expect(
                    keptInEscrow == inEscrow[number],
                    "participant " + number + " has " + inEscrow[number] + " in escrow, kept " + keptInEscrow);
        }
        return findings;
    }

    private void auditCoin(long coin, boolean promised) {
        long hop = Coins.hop(state.coins.newest(coin));
        int references = state.coins.references(coin);
        expect(references == 0 || references == 1, "coin " + coin + " has " + references + " references");
        expect(
                state.coins.isEscrowed(coin) == promised,
                "coin " + coin + " is locked without an escrow, or not locked");
        expect(!(promised && references == 0), "coin " + coin + " is retired and promised");
        expect(
                state.coins.isExchanged(coin) == (state.hops.kind(hop) == HopKind.EXCHANGED),
                "coin " + coin + " and its trail differ on whether it was handed in");
        expect(state.hops.serial(hop) == coin, "coin " + coin + " has the hop of another");
        expect(state.hops.receiver(hop) == state.coins.holder(coin), "coin " + coin + " is not where its trail ends");
        for (int position = state.position(coin); position > 0; position--) {
            expect(state.hops.position(hop) == position, "coin " + coin + " misses a hop at " + position);
            hop = state.hops.previous(hop);
        }
        HopKind origin = state.hops.kind(hop);
        long before = state.hops.previous(hop);
        boolean isMinted = origin == HopKind.MINTED && before == 0;
        boolean isChange = origin == HopKind.CHANGED && state.hops.kind(before) == HopKind.EXCHANGED;
        expect(isMinted || isChange, "the trail of coin " + coin + " ends neither at the mint nor at a broken coin");
    }

    private void expect(boolean condition, String finding) {
        if (!condition) {
            findings.add(finding);
        }
    }
}
