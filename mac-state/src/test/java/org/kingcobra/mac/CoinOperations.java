package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Invariants.BrokenInvariantError;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.Reap;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerModel.Coin;
import org.kingcobra.mac.LedgerModel.Condition;
import org.kingcobra.mac.LedgerModel.Promise;
import org.kingcobra.mac.Step.Kind;
import org.kingcobra.mac.Step.Slip;
import org.kingcobra.mac.ledger.HopKind;
import org.opentest4j.AssertionFailedError;

/** Runs random steps on a ledger and on the model, and compares every answer and every coin touched. */
final class CoinOperations {
    private static final ClientId MINT = ServiceHarness.identity("mint").id();
    private static final List<ClientId> PEOPLE = IntStream.range(0, Step.PARTICIPANTS)
            .mapToObj(i -> ServiceHarness.identity("participant " + i).id())
            .toList();
    private static final long CAP = 400;
    /** Few moves and short periods, so that coins do move too often. */
    private static final LedgerConfiguration CONFIGURATION = new LedgerConfiguration(
            MINT, CAP, List.of(1L, 5L, 20L), new LedgerConfiguration.Budget(16, 16, 1_000, 1_000));

    private record Named(int serial, int hop, int receiver) {}

    final PureLedger ledger;
    /** The statuses that have occurred. A property proves nothing about a status that it never meets. */
    final Set<LedgerStatus> reached = EnumSet.noneOf(LedgerStatus.class);

    private final LedgerModel model = new LedgerModel(CONFIGURATION.budget());
    private int waitingSigner;
    private Kind waitingKind = Kind.TRANSFER;
    private final List<Named> waiting = new ArrayList<>();
    private boolean watchesRefusals;

    CoinOperations(TransferRule.Factory rules) {
        ledger = new PureLedger(CONFIGURATION, rules);
    }

    /** From now on also asserts that a refusal leaves the root unchanged. */
    CoinOperations watchingRefusals() {
        watchesRefusals = true;
        return this;
    }

    void run(List<Step> steps) {
        try {
            steps.forEach(this::run);
            flush();
            compareAll();
        } catch (BrokenInvariantError e) {
            // All failures have one type. Otherwise jqwik takes two samples of one bug for two bugs, and does not
            // shrink.
            throw new AssertionFailedError(e.getMessage(), e);
        }
    }

    private void run(Step step) {
        int serial = step.coin() % (model.coins.size() + 1) + 1;
        boolean exists = serial <= model.coins.size();
        int holder = exists ? model.coin(serial).holder() : 0;
        int actor = step.actor() == Step.HOLDER ? holder : step.actor();
        boolean isTransfer = step.kind() == Kind.TRANSFER || step.kind() == Kind.TRANSFER_BATCH;
        if (!waiting.isEmpty() && !(isTransfer && step.joined() && actor == waitingSigner)) {
            flush();
        }
        if (isTransfer) {
            waitingKind = waiting.isEmpty() ? step.kind() : waitingKind;
            waitingSigner = actor;
            waiting.add(new Named(serial, hop(serial, step.slip()), step.receiver()));
            return;
        }
        Named named = new Named(serial, hop(serial, step.slip()), step.receiver());
        switch (step.kind()) {
            case MINT -> mint(step);
            case HOLD -> hold(actor, named, step);
            case RELEASE, REFUND -> settle(step);
            case RETIRE -> retire(actor, named);
            case REAP -> answered(LedgerStatus.DONE, execute(PEOPLE.get(0), new Reap()));
            case ADVANCE_TIME -> advanceTime(step);
            default -> pay(step);
        }
    }

    private int hop(int serial, Slip slip) {
        int moves = serial <= model.coins.size() ? model.coin(serial).moves() : 0;
        return switch (slip) {
            case NONE -> moves;
            case ONE_BEHIND -> Math.max(0, moves - 1);
            case ONE_AHEAD -> moves + 1;
            case AT_THE_MINT -> 0;
        };
    }

    private void mint(Step step) {
        long denomination = CONFIGURATION.denominations().get(step.coin() % 3);
        int count = 1 + step.coin() % 4;
        Supply supply = model.supply(CAP, 0);
        boolean fits = supply.minted() - supply.retired() + denomination * count <= CAP;
        Reply reply = execute(MINT, new Mint(denomination, count, PEOPLE.get(step.receiver())));
        answered(fits ? LedgerStatus.DONE : LedgerStatus.SUPPLY_CAP_EXCEEDED, reply);
        for (int i = 0; fits && i < count; i++) {
            model.issue(denomination, step.receiver());
        }
    }

    /** Sends the transfers that were gathered into one command. */
    private void flush() {
        if (waiting.isEmpty()) {
            return;
        }
        List<Named> transfers = List.copyOf(waiting);
        waiting.clear();
        if (waitingKind == Kind.TRANSFER) {
            transferTogether(transfers);
        } else {
            transferEach(transfers);
        }
        transfers.forEach(named -> compareCoin(named.serial));
    }

    private void transferEach(List<Named> transfers) {
        List<LedgerStatus> expected = new ArrayList<>();
        for (Named named : transfers) {
            LedgerStatus status = model.judge(waitingSigner, named.serial, named.hop, named.receiver);
            expected.add(status);
            if (status.isDone()) {
                model.move(named.serial, named.receiver);
            }
        }
        Reply reply = execute(PEOPLE.get(waitingSigner), LedgerCommands.transferBatch(spends(transfers)));
        assertEquals(expected, MacClient.statuses(reply, transfers.size()));
        reached.addAll(expected);
    }

    private void transferTogether(List<Named> transfers) {
        List<Runnable> undo = new ArrayList<>();
        Set<Integer> moved = new TreeSet<>();
        LedgerStatus expected = LedgerStatus.DONE;
        for (Named named : transfers) {
            expected = model.judge(waitingSigner, named.serial, named.hop, named.receiver);
            if (!expected.isDone()) {
                boolean again = moved.contains(named.serial) && expected != LedgerStatus.COIN_MOVED_TOO_OFTEN;
                expected = again ? LedgerStatus.COIN_NAMED_TWICE : expected;
                break;
            }
            Coin coin = model.coin(named.serial);
            int worn = coin.worn;
            boolean isNew = !model.known.contains(named.receiver);
            undo.add(0, () -> {
                coin.trail.remove(coin.moves());
                coin.worn = worn;
                if (isNew) {
                    model.known.remove(named.receiver);
                }
            });
            model.move(named.serial, named.receiver);
            moved.add(named.serial);
        }
        if (!expected.isDone()) {
            undo.forEach(Runnable::run);
        }
        answered(expected, execute(PEOPLE.get(waitingSigner), LedgerCommands.transfer(spends(transfers))));
    }

    private static List<Spend> spends(List<Named> transfers) {
        return transfers.stream().map(CoinOperations::spend).toList();
    }

    private static Spend spend(Named named) {
        return new Spend(new CoinId(named.serial), named.hop, PEOPLE.get(named.receiver));
    }

    private void hold(int actor, Named named, Step step) {
        long deadline = ledger.nowMicros() + 1 + step.coin() % 8;
        LedgerStatus expected = model.judge(actor, named.serial, named.hop, named.receiver);
        Reply reply = execute(PEOPLE.get(actor), new OpenEscrow(List.of(spend(named)), deadline));
        answered(expected, reply);
        if (expected.isDone()) {
            model.coin(named.serial).condition = Condition.ESCROWED;
            EscrowId id = Evidence.escrow(reply);
            model.promises.put(id, new Promise(actor, named.receiver, List.of(named.serial), deadline));
        }
        compareCoin(named.serial);
    }

    private void settle(Step step) {
        if (model.promises.isEmpty()) {
            return;
        }
        Map.Entry<EscrowId, Promise> open =
                List.copyOf(model.promises.entrySet()).get(step.coin() % model.promises.size());
        Promise promise = open.getValue();
        boolean release = step.kind() == Kind.RELEASE;
        int entitled = release ? promise.payer() : promise.payee();
        int actor = step.actor() == Step.HOLDER ? entitled : step.actor();
        LedgerStatus refusal = release ? LedgerStatus.NOT_THE_PAYER : LedgerStatus.NOT_THE_PAYEE;
        boolean forSlips = promise.payer() == promise.payee();
        LedgerStatus allowed = forSlips ? LedgerStatus.RESERVED_FOR_SLIPS : LedgerStatus.DONE;
        LedgerStatus expected = actor == entitled ? allowed : refusal;
        answered(
                expected,
                execute(
                        PEOPLE.get(actor),
                        release ? new Money.Release(open.getKey()) : new Money.Refund(open.getKey())));
        if (expected.isDone()) {
            model.close(open.getKey(), release);
        }
        promise.serials().forEach(this::compareCoin);
    }

    private void retire(int actor, Named named) {
        LedgerStatus judged = model.judge(actor, named.serial, named.hop, actor);
        LedgerStatus expected = judged == LedgerStatus.COIN_MOVED_TOO_OFTEN ? LedgerStatus.DONE : judged;
        answered(expected, execute(PEOPLE.get(actor), Retire.of(List.of(spend(named)))));
        if (expected.isDone()) {
            model.coin(named.serial).condition = Condition.RETIRED;
        }
        compareCoin(named.serial);
    }

    private void advanceTime(Step step) {
        ledger.advanceTo(PEOPLE.get(0), ledger.nowMicros() + 1 + step.coin() % 4);
        List<EscrowId> due = model.promises.entrySet().stream()
                .filter(entry -> entry.getValue().deadlineMicros() <= ledger.nowMicros())
                .map(Map.Entry::getKey)
                .toList();
        due.forEach(id -> model.close(id, false));
        model.advanceTo(ledger.nowMicros());
    }

    /** The ledger chooses the coins. The model checks their value and their holder, and then follows that choice. */
    private void pay(Step step) {
        int payer = step.actor() == Step.HOLDER ? 0 : step.actor();
        long amount = step.coin();
        LedgerStatus ifCovered =
                amount <= model.movable(payer, step.receiver()) ? LedgerStatus.DONE : LedgerStatus.AMOUNT_NOT_PAYABLE;
        LedgerStatus expected = amount <= model.balance(payer) ? ifCovered : LedgerStatus.INSUFFICIENT_FUNDS;
        long[] balances =
                IntStream.range(0, Step.PARTICIPANTS).mapToLong(model::balance).toArray();
        Money.Pay pay = new Money.Pay(PEOPLE.get(step.receiver()), amount);
        if (!expected.isDone()) {
            answered(expected, execute(PEOPLE.get(payer), pay));
            return;
        }
        long hopsBefore = ask(new LedgerQueries.HopCount()).hops();
        answered(
                expected,
                amount % 2 == 0 ? ledger.executeAsService(PEOPLE.get(payer), pay) : execute(PEOPLE.get(payer), pay));
        balances[payer] -= amount;
        balances[step.receiver()] += amount;
        if (step.joined()) {
            answered(LedgerStatus.DONE, execute(PEOPLE.get(step.receiver()), new LedgerCommands.MergeCoins()));
        }
        int count = (int) (ask(new LedgerQueries.HopCount()).hops() - hopsBefore);
        follow(ask(new LedgerQueries.HopsAfter(hopsBefore, count)), payer);
        assertArrayEquals(
                balances,
                IntStream.range(0, Step.PARTICIPANTS).mapToLong(model::balance).toArray());
    }

    private <R> R ask(Query<R> query) {
        return NamedRequest.answer(query, ledger.execute(MINT, query)).orThrow();
    }

    /** Checks each hop that the ledger has chosen, and makes it in the model. */
    private void follow(LedgerQueries.HopPage page, int payer) {
        long handedIn = 0;
        long worn = 0;
        HopKind before = HopKind.MINTED;
        for (LedgerQueries.HopRow hop : page.hops()) {
            int receiver = PEOPLE.indexOf(page.receivers().get(hop.receiver()));
            if (hop.position() == 0) {
                assertTrue(model.coins.stream()
                        .noneMatch(coin -> coin.condition == Condition.EXCHANGED && coin.value == hop.value()));
                model.issue(hop.value(), receiver);
            }
            Coin coin = model.coin((int) hop.serial());
            if (hop.kind() == HopKind.EXCHANGED) {
                assertEquals(List.of(Condition.FREE, receiver), List.of(coin.condition, coin.holder()));
                handedIn = (before == HopKind.EXCHANGED ? handedIn : 0) + coin.value;
                worn = (before == HopKind.EXCHANGED ? worn : 0) + coin.value * coin.worn;
                coin.condition = Condition.EXCHANGED;
            } else if (hop.kind() != HopKind.CHANGED) {
                assertEquals(LedgerStatus.DONE, model.judge(payer, (int) hop.serial(), coin.moves(), receiver));
            }
            if (hop.position() > 0) {
                coin.paidAt.add(coin.moves());
                model.move((int) hop.serial(), receiver);
            }
            if (hop.kind() == HopKind.CHANGED) {
                assertTrue(hop.position() == 0 || coin.condition == Condition.EXCHANGED);
                coin.condition = Condition.FREE;
                coin.worn = (int) ((worn + handedIn - 1) / handedIn);
            }
            before = hop.kind();
        }
    }

    private Reply execute(ClientId sender, ByteString transfer) {
        return execute(sender, new RequestedOperation(Ledger.TAG, transfer));
    }

    private Reply execute(ClientId sender, Request<?> request) {
        return execute(sender, RequestedOperation.of(request));
    }

    private Reply execute(ClientId sender, RequestedOperation command) {
        if (!watchesRefusals) {
            return ledger.execute(sender, command);
        }
        var root = ledger.root();
        Reply reply = ledger.execute(sender, command);
        if (!reply.effective()) {
            assertEquals(root, ledger.root());
        }
        return reply;
    }

    private void answered(LedgerStatus expected, Reply reply) {
        reached.add(expected);
        assertEquals(expected, LedgerStatus.of(reply.status()), reply::text);
    }

    private void compareCoin(int serial) {
        Optional<Integer> holder = serial <= model.coins.size()
                        && List.of(Condition.FREE, Condition.ESCROWED).contains(model.coin(serial).condition)
                ? Optional.of(model.coin(serial).holder())
                : Optional.empty();
        assertEquals(holder.map(PEOPLE::get), ledger.ledger.owner(new CoinId(serial)), () -> "owner of coin " + serial);
    }

    private void compareAll() {
        for (int serial = 1; serial <= model.coins.size() + 1; serial++) {
            compareCoin(serial);
        }
        for (int i = 0; i < Step.PARTICIPANTS; i++) {
            assertEquals(model.balance(i), ledger.ledger.balance(PEOPLE.get(i)));
        }
        Supply supply = ledger.ledger.supply();
        assertEquals(model.supply(CAP, supply.reaped()), supply);
        assertEquals(List.of(), ledger.ledger.audit());
    }
}
