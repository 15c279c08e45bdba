package org.kingcobra.workload;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.LedgerCommands;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerQueries.Statement;
import org.kingcobra.mac.LedgerQueries.StatementOf;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.wire.LedgerCommand;
import org.kingcobra.mac.wire.Transfer;

/** A reference model of payments by amount: a balance and a list of payments for each key, without coins. */
final class AccountModel {
    private static final int PAYMENT_HOPS_MAX = 100;

    private record Answered(int service, Ordered command, Reply reply) {}

    private record Paid(long number, ClientId from, ClientId to, long amount, Optional<String> reference) {
        static Paid of(Payment payment) {
            return new Paid(payment.number(), payment.from(), payment.to(), payment.amount(), payment.reference());
        }

        Paid shownTo(ClientId reader) {
            return new Paid(
                    number, from, to, amount, reference.filter(text -> reader.equals(from) || reader.equals(to)));
        }
    }

    private record Line(long line, Paid paid, long balance) {}

    /** They wait for the end of their batch, when the value of each new coin is known. */
    private final ArrayDeque<Answered> pending = new ArrayDeque<>();

    private final Map<ClientId, Long> balances = new TreeMap<>();
    private final Map<ClientId, List<Line>> statements = new TreeMap<>();
    private final List<String> differences = new ArrayList<>();
    private long lastNumber;
    private long hopsAllowed;

    void answered(int service, Ordered command, Reply reply) {
        pending.add(new Answered(service, command, reply));
    }

    /** Applies the commands since the last call, and returns the first difference from their answers or from the ledger. */
    Optional<String> differenceFrom(LedgerService ledger, CoinModel coins, long hops) {
        differences.clear();
        while (!pending.isEmpty()) {
            Answered next = pending.remove();
            if (next.service == NamedRequest.TAG) {
                apply(next.command.client(), next.command.payload(), next.reply, ledger);
            } else if (next.reply.equals(Reply.DONE)) {
                transfer(next.command, ledger);
                hopsAllowed++;
            }
        }
        balances.forEach((key, balance) -> {
            expect("the balance of " + key, balance, ledger.balance(key));
            expect("the value of the coins of " + key, balance, coins.heldBy(key));
        });
        if (hops > hopsAllowed) {
            differences.add("the ledger should have at most " + hopsAllowed + " hops, and has " + hops);
        }
        hopsAllowed = hops;
        return differences.stream().findFirst();
    }

    private void apply(ClientId signer, ByteString payload, Reply reply, LedgerService ledger) {
        NamedRequest.decode(payload, Money.Pay.class).ifPresent(pay -> pay(signer, pay, reply));
        if (reply.isDone()) {
            NamedRequest.decode(payload, Mint.class).ifPresent(mint -> {
                mint(signer, mint.receiver(), mint.denomination() * mint.count());
                hopsAllowed += mint.count();
            });
            NamedRequest.decode(payload, LedgerCommands.MintAmount.class).ifPresent(mint -> {
                mint(signer, mint.receiver(), mint.amount());
                hopsAllowed += PAYMENT_HOPS_MAX;
            });
            NamedRequest.decode(payload, LedgerCommands.MergeCoins.class)
                    .ifPresent(merge -> hopsAllowed += Integer.MAX_VALUE);
            NamedRequest.decode(payload, Retire.class)
                    .ifPresent(retire ->
                            retire.coins().forEach(coin -> credit(signer, -ledger.value(new CoinId(coin.serial())))));
            NamedRequest.decode(payload, StatementOf.class)
                    .ifPresent(query -> compare(
                            signer, query, NamedRequest.answer(query, reply).orThrow()));
        }
    }

    private void mint(ClientId signer, ClientId receiver, long amount) {
        credit(receiver, amount);
        addLine(receiver, new Paid(++lastNumber, signer, receiver, amount, Optional.of("")));
    }

    private void pay(ClientId payer, Money.Pay pay, Reply reply) {
        boolean isCovered = pay.amount() <= balances.getOrDefault(payer, 0L);
        expect(
                "the status of " + pay,
                isCovered ? LedgerStatus.DONE : LedgerStatus.INSUFFICIENT_FUNDS,
                LedgerStatus.of(reply));
        if (reply.isDone()) {
            Paid paid = new Paid(
                    ++lastNumber,
                    payer,
                    pay.to(),
                    pay.amount(),
                    Optional.of(pay.reference().orElse("")));
            expect(
                    "the answer to " + pay,
                    paid,
                    Paid.of(NamedRequest.answer(pay, reply).orThrow()));
            // Coins that were minted by count can be too small for the bound.
            hopsAllowed += NamedRequest.answer(pay, reply).orThrow().coins() > PAYMENT_HOPS_MAX / 2
                    ? Integer.MAX_VALUE
                    : PAYMENT_HOPS_MAX;
            credit(payer, -pay.amount());
            credit(pay.to(), pay.amount());
            Stream.of(payer, pay.to()).distinct().forEach(account -> addLine(account, paid));
        }
    }

    private void compare(ClientId reader, StatementOf query, Statement answer) {
        expect(
                "the answer to " + query,
                statements.getOrDefault(query.account(), List.of()).stream()
                        .filter(line -> line.paid.number > query.after())
                        .limit(LedgerQueries.PAGE_PAYMENTS)
                        .map(line -> new Line(line.line, line.paid.shownTo(reader), line.balance))
                        .toList(),
                answer.lines().stream()
                        .map(line -> new Line(line.line(), Paid.of(line.payment()), line.balance()))
                        .toList());
    }

    private void transfer(Ordered command, LedgerService ledger) {
        try {
            Transfer moved = LedgerCommand.parseFrom(command.payload()).getTransferBatch();
            long value = ledger.value(new CoinId(moved.getCoins(0)));
            credit(command.client(), -value);
            credit(new ClientId(moved.getReceiverTable(0)), value);
        } catch (InvalidProtocolBufferException e) {
            differences.add("the ledger has executed bytes that are no transfer");
        }
    }

    private void credit(ClientId account, long amount) {
        balances.merge(account, amount, Long::sum);
    }

    private void addLine(ClientId account, Paid paid) {
        List<Line> lines = statements.computeIfAbsent(account, unused -> new ArrayList<>());
        lines.add(new Line(lines.size() + 1L, paid, balances.getOrDefault(account, 0L)));
    }

    private void expect(String subject, Object expected, Object actual) {
        if (!expected.equals(actual)) {
            differences.add(subject + " should be " + expected + ", and is " + actual);
        }
    }
}
