package org.kingcobra.bench.features;

import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bench.measure.ClosedLoop;
import org.kingcobra.bench.measure.Load;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.LedgerQueries.StatementLine;
import org.kingcobra.mac.LedgerQueries.StatementOf;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Payment;

/** The jobs with money. A payroll pays each of its payees once. */
final class LedgerJobs {
    private static final int PLAIN_PAYEES = 1_000;
    private static final int AMOUNT_MAX = 2_000;

    private LedgerJobs() {}

    /** The yardstick of all jobs: each thread sends payments through one shared client. */
    static Load plain(Site site) {
        List<Money.Pay> payroll = payroll(PLAIN_PAYEES);
        return new ClosedLoop(
                Site.THREADS,
                thread ->
                        site.bank().call(payroll.get(ThreadLocalRandom.current().nextInt(PLAIN_PAYEES))));
    }

    static List<Money.Pay> payroll(int size) {
        return IntStream.range(0, size)
                .mapToObj(number -> new Money.Pay(Identities.generate().id(), 1L + number % AMOUNT_MAX, "invoice"))
                .toList();
    }

    static Job.Run pay(Site site, Door door, int size) {
        return paying(site, size, (number, pay) -> door.call(pay));
    }

    static Job.Run payWithId(Site site, Door door, int size) {
        return paying(site, size, (number, pay) -> RequestIds.call(site.caller(), Site.newRequestId(), pay));
    }

    /** Each user of a portal pays once, with a request id. */
    static Job.Run payAsUser(Site site, Door door, int size) {
        List<Identity> users = Stream.generate(Identities::generate).limit(size).toList();
        site.inParallel(size, number -> site.fund(users.get(number).id()));
        return paying(
                site,
                size,
                (number, pay) -> RequestIds.call(site.caller().as(users.get(number)), Site.newRequestId(), pay));
    }

    private static Job.Run paying(Site site, int size, BiFunction<Integer, Money.Pay, Payment> payer) {
        List<Money.Pay> payroll = payroll(size);
        return () -> site.inParallel(size, number -> {
            Money.Pay pay = payroll.get(number);
            Site.expect(pay.to(), payer.apply(number, pay).to(), "the payee");
        });
    }

    static Job.Run payWithReceipt(Site site, Door door, int size) {
        List<Money.Pay> payroll = payroll(size);
        return () -> site.inParallel(size, number -> door.receipt(payroll.get(number)));
    }

    /** Opens all escrows, and then releases all. */
    static Job.Run escrow(Site site, Door door, int size) {
        List<Money.Pay> payroll = payroll(size);
        EscrowId[] open = new EscrowId[size];
        return () -> {
            site.inParallel(size, number -> {
                Money.Pay pay = payroll.get(number);
                open[number] =
                        door.call(new Chores.LockMoney(pay.to(), pay.amount())).escrow();
            });
            site.inParallel(size, number -> door.call(new Chores.ReleaseMoney(open[number])));
        };
    }

    /** Reads a statement page by page. */
    static Job.Run statement(Site site, Door door, int size) {
        Client customer = site.connect(Identities.generate());
        Money.Pay income = new Money.Pay(door.caller(), 1, "invoice");
        long start = customer.call(income).number();
        site.inParallel(size, number -> customer.call(income));
        return () -> {
            long after = start;
            int read = 0;
            while (read < size) {
                List<StatementLine> page =
                        door.call(new StatementOf(door.caller(), after)).lines();
                after = page.getLast().payment().number();
                read += page.size();
            }
        };
    }
}
