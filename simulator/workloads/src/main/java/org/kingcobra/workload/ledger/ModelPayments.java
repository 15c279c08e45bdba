package org.kingcobra.workload.ledger;

import static org.kingcobra.workload.ledger.LedgerStep.check;
import static org.kingcobra.workload.ledger.LedgerStep.expect;

import com.google.common.collect.Lists;
import com.google.common.math.LongMath;
import com.google.protobuf.ByteString;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.Coin;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.MakeCoin;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.Minted;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerCommands.Transfer;
import org.kingcobra.mac.LedgerQueries.CoinCondition;
import org.kingcobra.mac.LedgerQueries.HoldersOf;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.Payment.Kind;
import org.kingcobra.mac.Spend;
import org.kingcobra.mac.Supply;

/** The rules of minting and freezing, and of the payments that involve no escrow. */
final class ModelPayments {
    private final LedgerSetup setup;
    private final ModelAssets assets;
    private final ModelAccounts accounts;
    private final ModelCoins coins;

    /** @param taker the issuer or service that takes the money by its own right */
    record Debit(ModelAccount account, Optional<ClientId> taker) {
        static Debit ofSender(Asset.Named<?> request, LedgerStep step) {
            return new Debit(step.account(step.client, request), Optional.empty());
        }
    }

    ModelPayments(LedgerSetup setup, ModelAssets assets, ModelAccounts accounts, ModelCoins coins) {
        this.setup = setup;
        this.assets = assets;
        this.accounts = accounts;
        this.coins = coins;
    }

    Minted mint(Mint mint, LedgerStep step) {
        Asset asset = assets.require(mint.assetName(), step);
        ModelAccount issuer = new ModelAccount(asset.issuer(), asset.name());
        Supply supply = accounts.supply(asset);
        long first = coins.nextSerial();
        long amount = LongMath.saturatedMultiply(mint.denomination(), mint.count());
        step.require(assets.isOfIssuer(asset.name(), step), LedgerStatus.NOT_THE_MINT);
        step.require(mint.count() >= 1 && mint.count() <= Ledger.COINS_MAX, LedgerStatus.COIN_COUNT_OUT_OF_RANGE);
        step.require(mint.denomination() > 0, LedgerStatus.AMOUNT_NOT_POSITIVE);
        step.require(mint.firstSerial() == 0 || mint.firstSerial() >= first, LedgerStatus.SERIAL_ALREADY_MINTED);
        step.require(mint.firstSerial() <= first, LedgerStatus.SERIAL_NOT_NEXT);
        step.require(amount <= supply.cap() - supply.held() - supply.escrowed(), LedgerStatus.SUPPLY_CAP_EXCEEDED);

        step.require(
                !asset.name().equals(Asset.FIRST) || provesWork(mint, supply.minted()), LedgerStatus.WORK_NOT_PROVED);
        step.requirePayee(mint.receiver());
        step.takesStorage(setup);
        accounts.pay(Kind.MINTED, issuer, new Money.Pay(mint.receiver(), amount), step);
        IntStream.range(0, mint.count())
                .forEach(i -> coins.promise(new Coin(first + i, 0, mint.denomination()), issuer.of(mint.receiver())));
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

    /** The issuer may lift or take over any freeze, and a service only its own. */
    Done freeze(Money.Freeze freeze, LedgerStep step) {
        ModelAccount key = step.account(freeze.account(), freeze);
        boolean isOfIssuer = assets.isOfIssuer(key.asset(), step);
        boolean isOfGrantee = assets.isOfGrantee(key.asset(), step);
        ClientId actor = isOfGrantee ? Cashier.ACCOUNT : step.client;
        step.require(
                isOfIssuer || isOfGrantee, step.isOfService ? LedgerStatus.NOT_GRANTED : LedgerStatus.NOT_THE_MINT);
        step.require(
                isOfIssuer || accounts.freezers.getOrDefault(key, actor).equals(actor), LedgerStatus.ACCOUNT_FROZEN);
        accounts.requireCreditor(key.holder(), 1, step);
        if (freeze.isFrozen() && !accounts.balances.containsKey(key)) {
            step.mayBeRefusedStorage(setup);
        }
        step.accept();
        if (freeze.isFrozen()) {
            accounts.open(key);
        }
        accounts.touched.add(key);
        accounts.freezers.compute(key, (any, old) -> freeze.isFrozen() ? actor : null);
        return Done.DONE;
    }

    /** A service with a grant may take from any account in that asset, and the issuer from those that it has frozen. */
    Debit onBehalfOf(ClientId payer, Asset.Named<?> request, LedgerStep step) {
        ModelAccount key = step.account(payer, request);
        if (assets.isOfGrantee(key.asset(), step)) {
            return new Debit(key, Optional.of(Cashier.ACCOUNT));
        } else if (step.isOfService && payer.equals(step.client)) {
            return new Debit(key, Optional.empty());
        }
        step.require(
                assets.isOfIssuer(key.asset(), step) && step.client.equals(accounts.freezers.get(key)),
                step.isOfService ? LedgerStatus.NOT_GRANTED : LedgerStatus.ONLY_FOR_SERVICES);
        return new Debit(key, Optional.of(step.client));
    }

    /** The holder has not signed what an issuer takes. */
    Payment pay(Debit debit, Money.Pay pay, LedgerStep step) {
        requirePayable(debit, pay, step);
        if (pay.amount() > 0) {
            step.requirePayee(pay.to());
            step.takesStorage(setup);
        }
        return accounts.pay(debit.taker.isPresent() ? Kind.PAID : step.kind(), debit.account, pay, step);
    }

    private void requirePayable(Debit debit, Money.Pay pay, LedgerStep step) {
        accounts.requireFunds(debit.account, pay.amount(), step);
        long fall = pay.to().equals(debit.account.holder()) ? 0 : pay.amount();
        accounts.requireUnblocked(debit.account, fall, debit.taker, step);
    }

    Payment payOut(Money.Payout out, LedgerStep step) {
        ModelAccount own = step.account(Cashier.ACCOUNT, out);
        Money.Pay pay = new Money.Pay(out.payee(), out.amount(), out.reference());
        requirePayable(new Debit(own, Optional.empty()), pay, step);
        accounts.requireCreditor(out.payee(), out.amount(), step);
        return accounts.pay(Kind.PAID, own, pay, step);
    }

    /** A client's transfer may move coins of several assets. */
    List<Payment> transfer(Transfer transfer, LedgerStep step) {
        requireFirstFromService(Lists.transform(transfer.spends(), Spend::coin), step);
        return move(transfer, step);
    }

    private void requireFirstFromService(List<CoinId> ids, LedgerStep step) {
        ids.forEach(id -> step.require(
                !step.isOfService || coins.state(id).asset().orElse(Asset.FIRST).equals(Asset.FIRST),
                LedgerStatus.ASSETS_DIFFER));
    }

    private List<Payment> move(Transfer transfer, LedgerStep step) {
        coins.requireOwnAndFree(step.client, Lists.transform(transfer.spends(), Spend::coin), step);
        transfer.spends().forEach(spend -> coins.requireCurrent(spend, step));
        coins.requireUnblocked(transfer.spends(), step);
        step.takesStorage(setup);
        return coins.transfer(step.kind(), step.client, transfer.spends(), step);
    }

    long payCoins(Money.PayCoins pay, LedgerStep step) {
        step.requirePayee(pay.payee());
        coins.requireFree(step.account(step.client, pay), pay.coins(), step);
        List<Spend> spends =
                Lists.transform(pay.coins(), id -> new Spend(id, coins.state(id).hop(), pay.payee()));
        return move(new Transfer(spends), step).get(0).amount();
    }

    /** The new coin is never merged at once. A frozen holder may make one, because its free value stays. */
    Coin makeCoin(MakeCoin make, LedgerStep step) {
        ModelAccount key = step.account(step.client, make);
        step.require(make.amount() > 0, LedgerStatus.AMOUNT_NOT_POSITIVE);
        accounts.requireFunds(key, make.amount(), step);
        step.takesStorage(setup);
        Coin made = new Coin(step.answer(make).serial(), 0, make.amount());
        check(made.serial() >= coins.nextSerial(), "%s is not new", made);
        check(
                step.ledger.read(new HoldingsOf(key.holder()).in(key.asset())).contains(made),
                "its maker does not hold %s",
                made);
        accounts.touched.add(key);
        return made;
    }

    Payment retire(Retire retire, LedgerStep step) {
        requireFirstFromService(retire.coins(), step);
        step.takesStorage(setup);
        ModelAccount key = new ModelAccount(
                step.client,
                retire.coins().stream()
                        .findFirst()
                        .flatMap(id -> coins.state(id).asset())
                        .orElse(Asset.FIRST));
        Payment payment = accounts.retire(key, coins.requireFree(key, retire.coins(), step), step);
        step.ledger
                .read(new HoldersOf(retire.coins()).in(Asset.ANY))
                .forEach(coin -> expect("a retired coin", CoinCondition.REAPED, coin.condition()));
        return payment;
    }

    /** A service burns its own money, which no quota refuses. */
    Payment burn(Money.Burn burn, LedgerStep step) {
        ModelAccount key = step.account(step.isOfService ? Cashier.ACCOUNT : step.client, burn);
        accounts.requireFunds(key, burn.amount(), step);
        if (!step.isOfService) {
            step.takesStorage(setup);
        }
        return accounts.retire(key, burn.amount(), step);
    }
}
