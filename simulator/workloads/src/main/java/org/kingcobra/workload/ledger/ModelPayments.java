package org.kingcobra.workload.ledger;

import static org.kingcobra.bft.RefusedException.unless;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.LedgerCommands.CoinAt;
import org.kingcobra.mac.LedgerCommands.MergeCoins;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerCommands.Minted;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerQueries.CoinCondition;
import org.kingcobra.mac.LedgerStatus;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.Spend;
import org.kingcobra.mac.ledger.HopKind;
import org.kingcobra.mac.wire.LedgerCommand;
import org.kingcobra.mac.wire.Transfer;
import org.kingcobra.mac.wire.TransferReply;

/** The rules for minting, transferring, paying, merging and retiring free coins. */
final class ModelPayments {
    private static final int SMALL_COINS_MAX = 32;
    private static final int HOPS_MAX = 100;

    private final ModelCoins coins;
    private final ModelStatements statements;
    private boolean isCashierGranted;

    /** The ledger merges only the coins in a holder's list, which has a limit. */
    private boolean mayHaveUnlistedCoins;

    ModelPayments(ModelCoins coins, ModelStatements statements) {
        this.coins = coins;
        this.statements = statements;
    }

    private void requireMint(LedgerStep step) {
        unless(step.client().equals(coins.setup.configuration().mint()), LedgerStatus.NOT_THE_MINT);
    }

    long mintable() {
        return Math.max(0, coins.supplyCap - coins.sum(ModelCoins.Piece::isAlive));
    }

    Minted mint(Mint mint, LedgerStep step) {
        requireMint(step);
        unless(mint.count() > 0, LedgerStatus.COIN_COUNT_OUT_OF_RANGE);
        unless(
                coins.setup.configuration().denominations().contains(mint.denomination()),
                LedgerStatus.DENOMINATION_UNKNOWN);
        unless(!coins.pieces.containsKey(mint.firstSerial()), LedgerStatus.SERIAL_ALREADY_MINTED);
        unless(mint.firstSerial() <= coins.pieces.size() + 1L, LedgerStatus.SERIAL_NOT_NEXT);
        unless(mint.denomination() * mint.count() <= mintable(), LedgerStatus.SUPPLY_CAP_EXCEEDED);
        coins.keys.statusAsReceiver(mint.receiver()).orRefuse();
        unless(
                coins.setup.configuration().proofOfWork().digits() == 0 || provesOneDigit(mint),
                LedgerStatus.WORK_NOT_PROVED);
        unless(coins.rollsWith(mint.count()) <= coins.rollsMax(2), LedgerStatus.LEDGER_FULL);
        return issue(Collections.nCopies(mint.count(), mint.denomination()), mint.receiver(), step);
    }

    private boolean provesOneDigit(Mint mint) {
        return mint.nonces().size() == mint.count() * Long.BYTES
                && IntStream.range(0, mint.count()).allMatch(i -> {
                    Digest puzzle = Digest.hasher()
                            .addSized(ByteString.copyFromUtf8("kingcobra proof of work 1"))
                            .add(coins.group.groupId())
                            .add(coins.pieces.size() + 1L + i)
                            .add(mint.denomination())
                            .digest();
                    ByteString nonce = mint.nonces().substring(i * Long.BYTES, (i + 1) * Long.BYTES);
                    return (Digest.of(puzzle.bytes().concat(nonce)).bytes().byteAt(0) & 0xF0) == 0xF0;
                });
    }

    Minted mintAmount(MintAmount mint, LedgerStep step) {
        requireMint(step);
        unless(mint.amount() > 0, LedgerStatus.AMOUNT_NOT_POSITIVE);
        unless(mint.amount() <= mintable(), LedgerStatus.SUPPLY_CAP_EXCEEDED);
        unless(coins.setup.configuration().proofOfWork().digits() == 0, LedgerStatus.WORK_NOT_PROVED);
        coins.keys.statusAsReceiver(mint.receiver()).orRefuse();
        List<Long> values = coins.split(mint.amount());
        step.mayRefuse(coins.rollsWith(values.size()) > coins.rollsMax(3), LedgerStatus.LEDGER_FULL);
        int hopsBefore = coins.hops.size();
        coins.followChange(List.of(), step);
        Minted minted = issue(values, mint.receiver(), step);
        coins.followChange(List.of(mint.receiver()), step);
        checkHops(coins.hops.size() - hopsBefore, values.size(), step);
        return minted;
    }

    /** Making change and merging add a bounded number of hops to those of the coins that the receiver gets. */
    private void checkHops(int hops, int received, LedgerStep step) {
        step.check(
                hops <= HOPS_MAX || received > HOPS_MAX / 2 || coins.isNearlyFull(), "merges beyond its bound on hops");
    }

    private Minted issue(List<Long> values, ClientId receiver, LedgerStep step) {
        unless(coins.hasRoomFor(receiver, step), LedgerStatus.LEDGER_FULL);
        CoinId first = new CoinId(coins.pieces.size() + 1L);
        values.forEach(value -> coins.issue(value, receiver, step));
        statements.add(step.client(), values.size(), "", step);
        return new Minted(first, values.size());
    }

    Reply transfer(LedgerCommand command, LedgerStep step) {
        Transfer columns = command.hasTransfer() ? command.getTransfer() : command.getTransferBatch();
        int count = columns.getCoinsCount();
        unless(
                count > 0
                        && columns.getHopsCount() == count
                        && (columns.getReceiversCount() == 1 || columns.getReceiversCount() == count)
                        && Stream.concat(columns.getHopsList().stream(), columns.getReceiversList().stream())
                                .allMatch(number -> number >= 0)
                        && columns.getReceiverTableList().stream().allMatch(key -> key.size() == ClientId.BYTES),
                CoreStatus.MALFORMED_COMMAND);
        TransferReply.Builder answer = TransferReply.newBuilder();
        for (int i = 0; i < count; i++) {
            LedgerStatus status = transferOne(columns, i, step);
            if (status == LedgerStatus.COIN_MOVED_TOO_OFTEN) {
                answer.setAgainMicros(coins.periodEndsMicros());
            }
            if (command.hasTransferBatch()) {
                answer.addStatuses(status.code());
            } else if (status != LedgerStatus.DONE) {
                unless(
                        answer.getAgainMicros() > 0 || columns.getCoinsList().indexOf(columns.getCoins(i)) == i,
                        LedgerStatus.COIN_NAMED_TWICE);
                return new Reply(false, status.code(), answer.build().toByteString());
            }
        }
        if (command.hasTransfer()) {
            answer.setValue(coins.value(columns.getCoinsList()));
        } else if (Collections.frequency(answer.getStatusesList(), LedgerStatus.DONE.code()) == count) {
            answer.clearStatuses();
        }
        return Reply.done(answer.build().toByteString());
    }

    private LedgerStatus transferOne(Transfer columns, int i, LedgerStep step) {
        boolean isByNumber = columns.getReceiverTableCount() == 0;
        List<ClientId> table =
                isByNumber ? coins.participants : Lists.transform(columns.getReceiverTableList(), ClientId::new);
        int at = columns.getReceivers(i % columns.getReceiversCount()) - (isByNumber ? 1 : 0);
        if (!coins.pieces.containsKey(columns.getCoins(i))) {
            return LedgerStatus.COIN_UNKNOWN;
        } else if (at < 0 || at >= table.size()) {
            return LedgerStatus.RECEIVER_UNKNOWN;
        }
        ClientId receiver = table.get(at);
        Optional<LedgerStatus> refusal = Stream.of(
                        coins.judge(
                                step.client(),
                                new Spend(new CoinId(columns.getCoins(i)), columns.getHops(i), receiver)),
                        coins.keys.statusAsReceiver(receiver),
                        coins.hasRoomFor(receiver, step) ? LedgerStatus.DONE : LedgerStatus.LEDGER_FULL)
                .filter(status -> status != LedgerStatus.DONE)
                .findFirst();
        if (refusal.isEmpty()) {
            coins.move(columns.getCoins(i), receiver, HopKind.TRANSFERRED, step);
        }
        return refusal.orElse(LedgerStatus.DONE);
    }

    Done retire(Retire retire, LedgerStep step) {
        for (CoinAt coin : retire.coins()) {
            LedgerStatus status =
                    coins.judge(step.client(), new Spend(new CoinId(coin.serial()), coin.hop(), step.client()));
            unless(status == LedgerStatus.DONE || status == LedgerStatus.COIN_MOVED_TOO_OFTEN, status);
            coins.set(coin.serial(), CoinCondition.RETIRED);
        }
        return Done.DONE;
    }

    Done grant(Money.Grant grant, LedgerStep step) {
        requireMint(step);
        isCashierGranted = grant.serviceTag() == LedgerCallerService.TAG ? grant.isGranted() : isCashierGranted;
        return Done.DONE;
    }

    /** Returns the payer, if the service may take its money. */
    ClientId granted(ClientId payer, LedgerStep step) {
        unless(isCashierGranted || payer.equals(step.client()), LedgerStatus.NOT_GRANTED);
        return payer;
    }

    /** The part of an amount that may move now. */
    long payable(ClientId payer, ClientId payee, long amount, LedgerStep step) {
        noteLongList();
        unless(amount > 0, LedgerStatus.AMOUNT_NOT_POSITIVE);
        unless(amount <= coins.balance(payer), LedgerStatus.INSUFFICIENT_FUNDS);
        long movable = coins.movable(payer, payee);
        step.mayRefuse(coins.mayLackChange(), LedgerStatus.LEDGER_FULL);
        if (coins.isNearlyFull() && movable < coins.balance(payer)) {
            // Compaction averages the moves of the coins that it merges.
            step.mayRefuse(/* isJustified= */ true, LedgerStatus.AMOUNT_NOT_PAYABLE);
            return step.reply().isDone() && step.answer((Request<?>) step.request()) instanceof Long part
                    ? Math.min(amount, part)
                    : amount;
        }
        unless(movable > 0, LedgerStatus.AMOUNT_NOT_PAYABLE);
        return Math.min(amount, movable);
    }

    Payment pay(ClientId payer, Money.Pay pay, LedgerStep step) {
        String reference = pay.reference().orElse("");
        if (pay.amount() == 0 && step.isOfService()) {
            return new Payment(
                    0, statements.now(), payer, pay.to(), 0, Optional.of(reference), 0, 0, /* minted= */ false);
        }
        coins.keys.statusAsReceiver(pay.to()).orRefuse();
        unless(payable(payer, pay.to(), pay.amount(), step) == pay.amount(), LedgerStatus.AMOUNT_NOT_PAYABLE);
        return follow(payer, pay.to(), pay.amount(), reference, step);
    }

    /** Follows a payment whose coins the ledger has chosen. */
    Payment follow(ClientId payer, ClientId payee, long amount, String reference, LedgerStep step) {
        unless(coins.hasRoomFor(payee, step), LedgerStatus.LEDGER_FULL);
        step.requireDone();
        int hopsBefore = coins.hops.size();
        coins.followChange(List.of(payer), step);
        HopKind kind = !step.isOfService() && payer.equals(step.client()) ? HopKind.SENT : HopKind.PAID;
        List<ModelCoins.Piece> paid = coins.followPayment(payer, payee, kind, step);
        step.check(paid.stream().allMatch(coin -> coins.mayMove(coin, payee)), "moves a coin too often");
        Payment payment = statements.add(payer, paid.size(), reference, step);
        step.expect("the amount", amount, payment.amount());
        coins.followChange(List.of(payee), step);
        int hops = coins.hops.size() - hopsBefore;
        checkHops(hops, paid.size(), step);
        noteLongList();
        if (payee.equals(LedgerCallerService.ACCOUNT)
                && !mayHaveUnlistedCoins
                && hops < HOPS_MAX / 2
                && !coins.mayLackChange()) {
            // This account never locks a coin, so the ledger may merge all that it has received by amount.
            long small = small(payee)
                    .filter(coin -> !ModelCoins.isNamed(coin.newest().kind())
                            && coin.newest().kind() != HopKind.MINTED)
                    .count();
            step.check(small <= SMALL_COINS_MAX, "leaves its payee with many small coins");
        }
        return payment;
    }

    private void noteLongList() {
        mayHaveUnlistedCoins |= coins.free(LedgerCallerService.ACCOUNT).size() > HOPS_MAX;
    }

    private Stream<ModelCoins.Piece> small(ClientId holder) {
        long largest = Collections.max(coins.setup.configuration().denominations());
        return coins.free(holder).stream().filter(coin -> coin.value() < largest);
    }

    long payCoins(Money.PayCoins pay, LedgerStep step) {
        coins.keys.statusAsReceiver(pay.payee()).orRefuse();
        unless(!pay.coins().isEmpty(), LedgerStatus.COIN_COUNT_OUT_OF_RANGE);
        unless(coins.hasRoomFor(pay.payee(), step), LedgerStatus.LEDGER_FULL);
        for (CoinId coin : pay.coins()) {
            coins.judge(step.client(), coins.spendNow(coin.serial(), pay.payee()))
                    .orRefuse();
            coins.set(coin.serial(), CoinCondition.IN_ESCROW);
        }
        pay.coins().forEach(coin -> coins.move(coin.serial(), pay.payee(), HopKind.PAID, step));
        Payment payment = statements.add(step.client(), pay.coins().size(), "", step);
        coins.followChange(List.of(pay.payee()), step);
        return payment.amount();
    }

    long collect(Money.Collect collect, LedgerStep step) {
        ClientId key = collect.formerKey();
        unless(
                coins.keys.isRevoked(key) && coins.keys.collectorOf(key).equals(Optional.of(step.client())),
                LedgerStatus.NOT_COLLECTABLE);
        long balance = coins.balance(key);
        return balance == 0
                ? 0
                : follow(key, step.client(), payable(key, step.client(), balance, step), "collected", step)
                        .amount();
    }

    long payOut(Money.Payout payout, LedgerStep step) {
        long amount = payable(LedgerCallerService.ACCOUNT, payout.payee(), payout.amount(), step);
        return follow(LedgerCallerService.ACCOUNT, payout.payee(), amount, payout.reference(), step)
                .amount();
    }

    long burn(Money.Burn burn, LedgerStep step) {
        long amount = payable(LedgerCallerService.ACCOUNT, LedgerCallerService.ACCOUNT, burn.amount(), step);
        coins.followChange(List.of(LedgerCallerService.ACCOUNT), step);
        step.expect(
                "the burnt value",
                amount,
                coins.value(coins.followLocks(LedgerCallerService.ACCOUNT, CoinCondition.RETIRED)));
        return amount;
    }

    /** A merge leaves the fewest coins, unless the table lacks room. */
    int merge(LedgerStep step) {
        ClientId holder = step.client();
        List<Long> small = small(holder)
                .filter(coin -> coins.mayMove(coin, holder))
                .map(ModelCoins.Piece::serial)
                .toList();
        int fewest = coins.split(coins.value(small)).size();
        boolean isTight = coins.isNearlyFull() || coins.rollsWith(fewest) > coins.rollsMax(0);
        int before = coins.free(holder).size();
        coins.followChange(List.of(holder), step);
        if (isTight) {
            return step.answer(new MergeCoins());
        }
        step.expect(
                "the number of coins",
                before - small.size() + fewest,
                coins.free(holder).size());
        return small.size() - fewest;
    }
}
