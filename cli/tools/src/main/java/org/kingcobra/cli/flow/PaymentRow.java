package org.kingcobra.cli.flow;

import com.google.common.collect.Lists;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.cli.table.TableRow;
import org.kingcobra.mac.Coin;
import org.kingcobra.mac.Hop;
import org.kingcobra.mac.Payment;

/**
 * One row of any input: a payment, or the sum of several payments.
 *
 * @param time a ledger's payment number, a file's own time, or a row number from 0
 * @param payments how many payments the row stands for; 0 if the ledger has only split or merged coins
 * @param asset the first asset, if the input names none
 * @param cells its row in a table
 */
record PaymentRow(
        long time,
        String payer,
        String payee,
        long amount,
        long payments,
        String asset,
        Optional<Trace> trace,
        Optional<TableRow> cells) {
    /**
     * The fields that only a ledger's payments have.
     *
     * @param taken the coins that the payer gave
     * @param paid the coins that the payee got
     * @param change the coin that the payer got back, if any
     * @param reference empty unless the input is the ledger itself
     */
    record Trace(
            long number,
            Instant date,
            long batch,
            Payment.Kind kind,
            List<Coin> taken,
            List<Coin> paid,
            List<Coin> change,
            String reference) {}

    static PaymentRow of(Hop hop, Function<ClientId, String> name) {
        Payment payment = hop.payment();
        Trace trace = new Trace(
                payment.number(),
                payment.time(),
                hop.sequence(),
                payment.kind(),
                Lists.transform(hop.sources(), Hop.Source::coin),
                hop.paid(),
                hop.change().stream().toList(),
                payment.reference().orElse(""));
        return new PaymentRow(
                payment.number(),
                name.apply(payment.from()),
                name.apply(payment.to()),
                payment.amount(),
                payment.kind() == Payment.Kind.CHANGED ? 0 : 1,
                payment.asset(),
                Optional.of(trace),
                Optional.empty());
    }
}
