package org.kingcobra.cli.flow;

import java.util.Optional;
import java.util.function.Function;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.HopReader.CoinMove;

/**
 * One row of any input: a hop, a payment, or the sum of several payments.
 *
 * @param time a hop number, a file's own time, or a row number from 0
 */
record PaymentRow(long time, String payer, String payee, long amount, long payments, Optional<Trace> trace) {
    /** The fields that only a ledger's hops have. */
    record Trace(long batch, long coin, long position, String kind) {}

    static PaymentRow of(CoinMove move, Function<ClientId, String> name) {
        Trace trace = new Trace(
                move.sequence(),
                move.coin().serial(),
                move.position(),
                move.kind().name());
        return new PaymentRow(
                move.hop(), name.apply(move.payer()), name.apply(move.payee()), move.value(), 1, Optional.of(trace));
    }
}
