package org.kingcobra.bench.compare;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bench.measure.ClosedLoop;
import org.kingcobra.bench.measure.Load;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Clients;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.metrics.ReplicaMeters;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.Services;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.Money;

/** A group with a typed bank and the ledger. Many threads call it through one client with default options, as in an application server. */
final class ApplicationGroup implements MeasuredGroup {
    private static final int ACCOUNTS = 100_000;
    private static final int OPENED_TOGETHER = 1_000;
    private static final int PAYEES = 1_000;

    record Account(String owner, long balance) {}

    record Open(long first) implements Command<Done> {}

    record Transfer(long from, long to, long amount) implements Command<Done> {}

    record AccountOf(long number) implements Query<Account> {}

    enum Refusal {
        UNKNOWN,
        TOO_POOR
    }

    private static final class Bank {
        private final ServiceMap<Long, Account> accounts;

        Bank(Definition service) {
            accounts = service.map("accounts", Long.class, Account.class);
            service.query(AccountOf.class, query -> accounts.require(query.number(), Refusal.UNKNOWN));
            service.command(Open.class, (open, call) -> {
                for (long number = open.first(); number < open.first() + OPENED_TOGETHER; number++) {
                    accounts.put(number, new Account("customer " + number, 1_000_000));
                }
                return Done.DONE;
            });
            service.command(Transfer.class, (transfer, call) -> {
                call.require(book(transfer.from(), -transfer.amount()) >= 0, Refusal.TOO_POOR);
                book(transfer.to(), transfer.amount());
                return Done.DONE;
            });
        }

        private long book(long number, long amount) {
            Account old = accounts.require(number, Refusal.UNKNOWN);
            accounts.put(number, new Account(old.owner(), old.balance() + amount));
            return old.balance() + amount;
        }
    }

    private final List<ClientId> payees =
            Stream.generate(() -> Identities.generate().id()).limit(PAYEES).toList();
    /** The replicas record their metrics as under {@code replica --monitor}. */
    private final PrometheusMeterRegistry meters = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);

    private final TlsGroup group;
    private final Client client;

    ApplicationGroup(GroupSpec spec, Path folder) {
        Identity payer = Identities.generate();
        group = new TlsGroup(
                spec,
                folder,
                Ledger.mount(LedgerConfiguration.defaults(payer.id(), Long.MAX_VALUE)),
                Services.mount(Bank::new));
        IntStream.range(0, spec.replicas()).forEach(id -> new ReplicaMeters(group.metrics(id)).bindTo(meters));
        client = Clients.connect(group.config(), payer);
        IntStream.range(0, ACCOUNTS / OPENED_TOGETHER)
                .forEach(part -> client.call(new Open((long) part * OPENED_TOGETHER)));
        client.call(new LedgerCommands.MintAmount(1_000_000_000, payer.id()));
    }

    @Override
    public Load load(Traffic traffic, int threads) {
        return new ClosedLoop(
                threads,
                switch (traffic) {
                    case TYPED_TRANSFERS ->
                        thread -> client.call(new Transfer(draw(ACCOUNTS), draw(ACCOUNTS), 1L + draw(100)));
                    case TYPED_QUERIES -> thread -> client.call(new AccountOf(draw(ACCOUNTS)));
                    case PAYMENTS ->
                        thread -> client.call(new Money.Pay(payees.get(draw(PAYEES)), 1L + draw(2_000), "invoice"));
                    default ->
                        throw new IllegalArgumentException("expected the traffic of an application, got " + traffic);
                });
    }

    private static int draw(int bound) {
        return ThreadLocalRandom.current().nextInt(bound);
    }

    @Override
    public void close() {
        client.close();
        group.close();
        meters.close();
    }
}
