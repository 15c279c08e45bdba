package org.kingcobra.workload.ledger;

import static org.kingcobra.workload.ledger.LedgerStep.expect;

import com.google.common.collect.Lists;
import com.google.common.math.LongMath;
import com.google.protobuf.ByteString;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.mac.Coin;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.Minted;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerCommands.Transfer;
import org.kingcobra.mac.LedgerQueries.CoinCondition;
import org.kingcobra.mac.LedgerQueries.HoldersOf;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.Payment.Kind;
import org.kingcobra.mac.Spend;
import org.kingcobra.mac.Supply;

/** The rules of minting, and of the payments that involve no escrow. */
final class ModelPayments {
    private final LedgerSetup setup;
    private final ModelAccounts accounts;
    private final ModelCoins coins;
    private final Map<Integer, Boolean> grants = new TreeMap<>();

    ModelPayments(LedgerSetup setup, ModelAccounts accounts, ModelCoins coins) {
        this.setup = setup;
        this.accounts = accounts;
        this.coins = coins;
    }

    Minted mint(Mint mint, LedgerStep step) {
        Supply supply = accounts.supply();
        long first = coins.nextSerial();
        long amount = LongMath.saturatedMultiply(mint.denomination(), mint.count());
        step.require(step.client.equals(setup.configuration().mint()), LedgerStatus.NOT_THE_MINT);
        step.require(mint.count() >= 1 && mint.count() <= Ledger.COINS_MAX, LedgerStatus.COIN_COUNT_OUT_OF_RANGE);
        step.require(mint.denomination() > 0, LedgerStatus.AMOUNT_NOT_POSITIVE);
        step.require(mint.firstSerial() == 0 || mint.firstSerial() >= first, LedgerStatus.SERIAL_ALREADY_MINTED);
        step.require(mint.firstSerial() <= first, LedgerStatus.SERIAL_NOT_NEXT);
        step.require(amount <= supply.cap() - supply.held() - supply.escrowed(), LedgerStatus.SUPPLY_CAP_EXCEEDED);
        step.require(provesWork(mint, supply.minted()), LedgerStatus.WORK_NOT_PROVED);
        step.requireKnown(mint.receiver());
        step.takesStorage(setup);
        accounts.pay(Kind.MINTED, step.client, new Money.Pay(mint.receiver(), amount), step);
        IntStream.range(0, mint.count())
                .forEach(i -> coins.promise(new Coin(first + i, 0, mint.denomination()), mint.receiver()));
        return new Minted(new CoinId(first), mint.count());
    }

    private boolean provesWork(Mint mint, long minted) {
        String prefix = "f".repeat(setup.configuration().proofOfWork().digits());
        if (prefix.isEmpty() || mint.nonces().size() != Long.BYTES * mint.count()) {
            return prefix.isEmpty();
        }
        return IntStream.range(0, mint.count()).allMatch(i -> {
            Digest puzzle = Digest.hasher()
                    .addSized(ByteString.copyFromUtf8("kingcobra proof of work 1"))
                    .add(setup.group())
                    .add(minted + i * mint.denomination())
                    .add(mint.denomination())
                    .digest();
            Digest work =
                    Digest.of(puzzle.bytes().concat(mint.nonces().substring(Long.BYTES * i, Long.BYTES * (i + 1))));
            return HexFormat.of().formatHex(work.bytes().toByteArray()).startsWith(prefix);
        });
    }

    Done grant(Money.Grant grant, LedgerStep step) {
        step.require(step.client.equals(setup.configuration().mint()), LedgerStatus.NOT_THE_MINT);
        step.accept();
        grants.put(grant.serviceTag(), grant.isGranted());
        return Done.DONE;
    }

    ClientId granted(ClientId payer, LedgerStep step) {
        step.require(payer.equals(step.client) || grants.getOrDefault(Cashier.TAG, false), LedgerStatus.NOT_GRANTED);
        return payer;
    }

    Payment pay(ClientId payer, Money.Pay pay, LedgerStep step) {
        accounts.requireFunds(payer, pay.amount(), step);
        if (pay.amount() > 0) {
            step.requireKnown(pay.to());
            step.takesStorage(setup);
        }
        return accounts.pay(step.kind(), payer, pay, step);
    }

    Payment payOut(Money.Payout out, LedgerStep step) {
        accounts.requireFunds(Cashier.ACCOUNT, out.amount(), step);
        accounts.requireCreditor(out.payee(), out.amount(), step);
        return accounts.pay(
                Kind.PAID, Cashier.ACCOUNT, new Money.Pay(out.payee(), out.amount(), out.reference()), step);
    }

    List<Payment> transfer(Transfer transfer, LedgerStep step) {
        coins.requireFree(step.client, Lists.transform(transfer.spends(), Spend::coin), step);
        transfer.spends().forEach(spend -> coins.requireCurrent(spend, step));
        step.takesStorage(setup);
        return coins.transfer(step.kind(), step.client, transfer.spends(), step);
    }

    long payCoins(Money.PayCoins pay, LedgerStep step) {
        step.requireKnown(pay.payee());
        List<Spend> spends =
                Lists.transform(pay.coins(), id -> new Spend(id, coins.state(id).hop(), pay.payee()));
        return transfer(new Transfer(spends), step).get(0).amount();
    }

    Payment retire(Retire retire, LedgerStep step) {
        step.takesStorage(setup);
        Payment payment = accounts.retire(step.client, coins.requireFree(step.client, retire.coins(), step), step);
        step.ledger
                .read(new HoldersOf(retire.coins()))
                .forEach(coin -> expect("a retired coin", CoinCondition.REAPED, coin.condition()));
        return payment;
    }

    Payment burn(Money.Burn burn, LedgerStep step) {
        accounts.requireFunds(Cashier.ACCOUNT, burn.amount(), step);
        return accounts.retire(Cashier.ACCOUNT, burn.amount(), step);
    }
}
