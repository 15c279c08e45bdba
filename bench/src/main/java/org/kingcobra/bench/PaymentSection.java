package org.kingcobra.bench;

import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.InterleavedRuns.MeasuredSystem;
import org.kingcobra.bench.measure.Pipeline;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.Money;

/** Measures payments among a few clients of an embedded group, on either engine. */
final class PaymentSection {
    private static final long FUNDS = 1_000_000_000;
    private static final int AMOUNT_MAX = 2_000;

    private PaymentSection() {}

    static List<BenchRow> run(BenchRun benchRun) {
        benchRun.report("starting a group");
        Identity mint = Identities.generate();
        try (ReplicaGroup group = Replicas.embedded(
                BenchRun.REPLICAS,
                benchRun.options(),
                Ledger.mount(LedgerConfiguration.defaults(mint.id(), Long.MAX_VALUE)))) {
            Client bank = group.client(mint);
            List<Client> clients = Stream.generate(() -> group.client(Identities.generate()))
                    .limit(BenchRun.CLIENTS)
                    .toList();
            clients.forEach(client -> bank.call(new MintAmount(FUNDS, client.id())));
            Pipeline load = new Pipeline(BenchRun.PIPELINED, paying(clients));
            return benchRun.contest(
                    new MeasuredSystem("ours-payments", "payments, each signed alone", "payments", load));
        }
    }

    private static Pipeline.Target paying(List<Client> clients) {
        return payer -> {
            Money.Pay pay = new Money.Pay(
                    clients.get((payer + 1) % clients.size()).id(),
                    1L + ThreadLocalRandom.current().nextInt(AMOUNT_MAX));
            return clients.get(payer).submit(pay).thenAccept(Answer::orThrow);
        };
    }
}
