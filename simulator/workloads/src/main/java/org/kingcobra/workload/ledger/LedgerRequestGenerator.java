package org.kingcobra.workload.ledger;

import static org.kingcobra.sim.check.InvariantId.MONEY_IS_CONSERVED;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.LedgerCommands;
import org.kingcobra.mac.LedgerCommands.CoinAt;
import org.kingcobra.mac.LedgerCommands.Commit;
import org.kingcobra.mac.LedgerCommands.MergeCoins;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.ProveTrail;
import org.kingcobra.mac.LedgerCommands.Reap;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.HoldersOf;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
import org.kingcobra.mac.LedgerQueries.HopsAfter;
import org.kingcobra.mac.LedgerQueries.NextSerial;
import org.kingcobra.mac.LedgerQueries.OutcomeOf;
import org.kingcobra.mac.LedgerQueries.PaymentOf;
import org.kingcobra.mac.LedgerQueries.ReceiptsOf;
import org.kingcobra.mac.LedgerQueries.RecentPayments;
import org.kingcobra.mac.LedgerQueries.StatementOf;
import org.kingcobra.mac.LedgerQueries.TotalSupply;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Spend;
import org.kingcobra.mac.wire.LedgerCommand;
import org.kingcobra.mac.wire.Transfer;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.consortium.InvariantViolationException;

/** Sends random requests. Each run has its own weights, so that some runs fill a table that others keep empty. */
final class LedgerRequestGenerator {
    private static final UnknownFieldSet UNKNOWN_COLUMN = UnknownFieldSet.newBuilder()
            .mergeLengthDelimitedField(9, ByteString.EMPTY)
            .build();

    private final LedgerOracle oracle;
    private final ModelCoins coins;
    private final RandomStream random;
    private final LedgerArguments any;
    private final ContractGenerator contracts;
    private final List<Consumer<Identity>> actions = new ArrayList<>();
    private final List<Map.Entry<ClientId, LedgerCommand>> transfers = new ArrayList<>();

    LedgerRequestGenerator(LedgerOracle oracle, RandomStream random) {
        this.oracle = oracle;
        this.coins = oracle.coins;
        this.random = random;
        any = new LedgerArguments(coins, random);
        contracts = new ContractGenerator(oracle, any, random);
        add(4, key -> mint());
        add(6, this::transfer);
        add(2, this::spin);
        add(
                1,
                key -> any.recent(transfers)
                        .ifPresent(old -> oracle.transfer(any.mostly(old.getKey()), old.getValue())));
        add(8, key -> oracle.send(key, pay(key.id())));
        add(1, key -> oracle.send(key, new Retire(any.coinsAt(key.id()))));
        add(1, key -> oracle.send(key, any.isOneIn(2) ? new Reap() : new MergeCoins()));
        add(
                1,
                key -> oracle.send(
                        any.mostly(LedgerSetup.MINT.id()),
                        new Money.Grant((int) any.near(LedgerCallerService.TAG), !any.isOneIn(3))));
        add(3, key -> oracle.send(key, new OpenEscrow(any.receiver(), any.coinsAt(key.id()), any.deadlineMicros())));
        add(10, key -> send(key, ofService(key.id()), !any.isOneIn(20)));
        add(6, key -> closeEscrow());
        add(2, key -> contracts.signSlip());
        add(1, key -> contracts.redeem());
        add(5, key -> contracts.signTransaction());
        add(1, key -> oracle.send(key, new Commit(contracts.transaction())));
        add(1, key -> oracle.send(key, new ProveTrail(any.coin(), 0)));
        add(2, key -> collect());
        add(3, key -> advance());
        add(1, key -> changeSupplyCap());
    }

    private void add(int weight, Consumer<Identity> action) {
        actions.addAll(Collections.nCopies(weight * random.pick(List.of(1, 2, 2, 6)), action));
    }

    /** Some runs begin with a table full of pinned rolls, or with so many reaped rolls that their index has two levels. */
    void begin() {
        oracle.advance(LedgerSetup.DAY_MICROS + random.below(1_000));
        if (coins.rollsMax(0) < 100 && any.isOneIn(3)) {
            mintAndRetire(32 * (int) coins.rollsMax(2), serial -> serial % 32 != 0);
        } else if (any.isOneIn(10)) {
            mintAndRetire(1_100, serial -> serial <= 1_090);
        }
        IntStream.range(0, 10).forEach(unused -> mint());
    }

    /** The cap is mostly ample, and sometimes close to the existing value, on either side. */
    private void changeSupplyCap() {
        long existing = coins.sum(ModelCoins.Piece::isAlive);
        oracle.setSupplyCap(
                any.isOneIn(4)
                        ? Math.max(1, existing + random.below(200) - 100)
                        : coins.setup.configuration().supplyCap() * (1 + random.below(2)));
    }

    private void mintAndRetire(int cents, LongPredicate isRetired) {
        oracle.send(LedgerSetup.MINT, new Mint(1, cents, LedgerSetup.MINT.id()));
        oracle.send(
                LedgerSetup.MINT,
                new Retire(LongStream.rangeClosed(1, cents)
                        .filter(isRetired)
                        .mapToObj(serial -> new CoinAt(serial, 0))
                        .toList()));
        if (any.isOneIn(2)) {
            oracle.advance(10 * LedgerSetup.SECOND_MICROS);
        }
    }

    void step() {
        random.pick(actions).accept(any.sender());
        oracle.read(any.sender().id(), query());
        if (any.isOneIn(100)) {
            coins.keys.retire(any.signer(), any.isOneIn(2));
        } else if (any.isOneIn(200)) {
            coins.group.restore();
        } else if (any.isOneIn(1_000)) {
            overwhelmRefunds(any.sender());
        } else if (any.isOneIn(1_500)) {
            buryASpend(any.sender());
        } else if (any.isOneIn(6_000)) {
            scatter(any.sender());
        }
    }

    /** Moves a coin so often that its trail has several pages, and then repeats the spends at the edge of the ledger's memory. */
    private void buryASpend(Identity key) {
        CoinId coin = any.spends(key.id(), key::id).get(0).coin();
        for (int period = 0; period < 5; period++) {
            int hop = coins.spendNow(coin.serial(), key.id()).hop();
            transferEach(key, IntStream.range(hop, hop + 251).mapToObj(next -> new Spend(coin, next, key.id())));
            oracle.advance(coins.setup.budget().periodMicros());
        }
        int edge = Math.max(1, coins.spendNow(coin.serial(), key.id()).hop() - ModelCoins.LOOKED_BACK_MAX);
        Stream.of(edge, edge - 1).forEach(hop -> oracle.send(key, new Retire(List.of(new CoinAt(coin.serial(), hop)))));
        oracle.read(key.id(), new TrailOf(coin, 0));
    }

    /** Gives a key more separate coins than its index has ranges, and pays more keys at once than a transfer has caches. */
    private void scatter(Identity key) {
        Identity mint = LedgerSetup.MINT;
        long first = coins.pieces.size() + 1L;
        oracle.send(mint, new Mint(1, 600, mint.id()));
        for (long start = first; start < first + 600; start += 200) {
            transferEach(
                    mint,
                    LongStream.iterate(start, serial -> serial + 2)
                            .limit(100)
                            .mapToObj(serial -> coins.spendNow(serial, key.id())));
        }
        oracle.audit();
        transferEach(
                mint,
                LongStream.range(0, 270)
                        .mapToObj(i -> coins.spendNow(
                                first + 2 * i + 1,
                                new ClientId(Digest.hasher().add(i).digest().bytes()))));
    }

    private void transferEach(Identity key, Stream<Spend> spends) {
        oracle.transfer(key, parse(LedgerCommands.transferBatch(spends.toList())));
    }

    /** More escrows expire than one advance of time refunds, so commands meet overdue ones. */
    private void overwhelmRefunds(Identity key) {
        for (int i = 0; i < 72; i++) {
            oracle.sendThroughService(key, new Money.Hold(any.signer(), 1, Duration.ofMillis(1)));
        }
        oracle.advance(1_000);
        IntStream.range(0, 12).forEach(unused -> closeEscrow());
    }

    private void send(Identity key, Request<?> request, boolean isOfService) {
        if (isOfService) {
            oracle.sendThroughService(key, request);
        } else {
            oracle.send(key, request);
        }
    }

    private void advance() {
        long due = random.pick(List.of(
                        coins.periodEndsMicros(), oracle.escrows.nextDueMicros(), oracle.contracts.nextDueMicros()))
                - coins.nowMicros();
        oracle.advance(
                due < 60 * LedgerSetup.SECOND_MICROS && any.isOneIn(2)
                        ? Math.max(1, any.near(due))
                        : (1 + random.below(12)) * LedgerSetup.SECOND_MICROS);
    }

    private void mint() {
        Identity key = any.mostly(LedgerSetup.MINT.id());
        if (any.isOneIn(2)) {
            oracle.send(key, new MintAmount(any.amount(Math.min(20_000, oracle.payments.mintable())), any.receiver()));
            return;
        }
        long value = random.pick(List.of(1L, 1L, 5L, 25L, 100L, 100L));
        int count =
                random.below(any.isOneIn(4) && coins.pieces.size() < 1_000 ? random.pick(List.of(80, 80, 700)) : 12);
        CoinId next = new CoinId(coins.pieces.size() + 1L);
        ByteString nonces = coins.setup.configuration().proofOfWork().digits() == 0
                ? ByteString.EMPTY
                : coins.setup
                        .configuration()
                        .proofOfWork()
                        .mintCommand(
                                any.isOneIn(8) ? Digest.ZERO : coins.group.groupId(),
                                next,
                                value,
                                count == 0 || any.isOneIn(10) ? count + 1 : count,
                                key.id())
                        .nonces();
        oracle.send(key, new Mint(value, count, any.receiver(), any.isOneIn(4) ? any.near(next.serial()) : 0, nonces));
    }

    static LedgerCommand parse(ByteString transfer) {
        try {
            return LedgerCommand.parseFrom(transfer);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the client has built a malformed transfer", e);
        }
    }

    private void transfer(Identity key) {
        List<ClientId> receivers =
                Stream.generate(any::receiver).limit(1L + random.below(3)).toList();
        List<Spend> spends = any.spends(key.id(), () -> random.pick(receivers));
        Transfer.Builder columns = parse(LedgerCommands.transfer(spends)).getTransfer().toBuilder();
        InvariantViolationException.unless(
                columns.getCoinsList()
                                .equals(Lists.transform(
                                        spends, spend -> spend.coin().serial()))
                        && columns.getHopsList().equals(Lists.transform(spends, Spend::hop)),
                MONEY_IS_CONSERVED,
                "the client encodes other spends than %s",
                spends);
        if (any.isOneIn(4)) {
            columns.clearReceiverTable().clearReceivers();
            spends.forEach(spend -> columns.addReceivers(coins.participants.indexOf(spend.receiver()) + 1));
        }
        if (any.isOneIn(6)) {
            damage(columns);
        }
        LedgerCommand command = (any.isOneIn(2)
                        ? LedgerCommand.newBuilder().setTransfer(columns)
                        : LedgerCommand.newBuilder().setTransferBatch(columns))
                .build();
        if (any.isOneIn(20)) {
            ByteString bytes = command.toByteString();
            oracle.sendMalformed(
                    key,
                    random.pick(List.of(
                            bytes.concat(bytes),
                            LedgerCommand.newBuilder()
                                    .setTransfer(columns.setUnknownFields(UNKNOWN_COLUMN))
                                    .build()
                                    .toByteString(),
                            bytes.substring(0, bytes.size() - 1),
                            ByteString.fromHex("22").concat(bytes.substring(1)),
                            ByteString.fromHex("10").concat(bytes.substring(1)))));
        } else {
            transfers.add(Map.entry(key.id(), command));
            oracle.transfer(key, command);
        }
    }

    private void damage(Transfer.Builder columns) {
        switch (random.below(9)) {
            case 0 -> columns.clearCoins().clearHops();
            case 1 -> columns.addHops(0);
            case 2 -> columns.addReceivers(0);
            case 3 -> columns.setHops(0, -1);
            case 4 -> columns.addReceiverTable(ByteString.copyFromUtf8("short"));
            case 5 -> columns.setReceivers(0, columns.getReceiverTableCount());
            case 6 -> columns.setReceivers(0, (int) any.near(coins.participants.size()));
            default -> columns.setCoins(0, columns.getCoins(0) + (1L << (7 + random.below(40))));
        }
    }

    /** Uses up the moves of some coins, or nearly. */
    private void spin(Identity key) {
        int turns = random.pick(List.of(7, 8, 9, 15, 16, 17));
        transferEach(
                key,
                any.spends(key.id(), key::id).stream()
                        .limit(4)
                        .flatMap(first -> IntStream.range(0, turns)
                                .mapToObj(turn -> new Spend(first.coin(), first.hop() + turn, key.id()))));
    }

    private Money.Pay pay(ClientId payer) {
        return new Money.Pay(
                any.receiver(),
                any.amount(coins.balance(payer)),
                random.pick(List.of(Optional.empty(), Optional.of("invoice"), Optional.of("x".repeat(140)))));
    }

    private Money.Hold hold(ClientId payer) {
        Optional<ByteString> name = Optional.of(ByteString.copyFromUtf8("n".repeat(random.pick(List.of(1, 64)))))
                .filter(unused -> any.isOneIn(4));
        return new Money.Hold(any.receiver(), any.amount(coins.balance(payer)), any.timeout(), "order", name);
    }

    private Request<?> ofService(ClientId client) {
        ClientId other = any.signer();
        return switch (random.below(9)) {
            case 0 -> pay(client);
            case 1 -> new Money.PayFor(other, pay(other));
            case 2 -> new Money.PayCoins(any.receiver(), any.coinIds(client));
            case 3 -> new Money.Payout(any.receiver(), any.amount(coins.balance(LedgerCallerService.ACCOUNT)), "prize");
            case 4 -> new Money.Burn(any.amount(coins.balance(LedgerCallerService.ACCOUNT)));
            case 5 -> isScattered(other) ? hold(client) : new Money.HoldFor(other, hold(other));
            case 6 -> new Money.HoldCoins(any.receiver(), any.coinIds(client), any.timeout());
            default -> hold(client);
        };
    }

    /** An escrow of widely scattered coins counts against their holder. The model cannot know that for coins that the ledger chooses. */
    private boolean isScattered(ClientId holder) {
        return ModelCoins.rolls(Lists.transform(coins.free(holder), ModelCoins.Piece::serial)) > 20;
    }

    private void closeEscrow() {
        if (oracle.escrows.open.isEmpty()) {
            return;
        }
        ModelEscrows.Locked locked = random.pick(List.copyOf(oracle.escrows.open.values()));
        ModelEscrows.Pledge pledge = locked.pledge();
        boolean isOfService = pledge.isOfService() && !any.isOneIn(5);
        do {
            switch (random.below(3)) {
                case 0 -> send(any.mostly(pledge.payer()), new Money.Release(pledge.id()), isOfService);
                case 1 -> send(any.mostly(pledge.payee()), new Money.Refund(pledge.id()), isOfService);
                default ->
                    oracle.sendThroughService(
                            any.sender(),
                            new Money.ReleasePart(pledge.id(), any.receiver(), any.amount(locked.value())));
            }
        } while (any.isOneIn(5));
    }

    private void collect() {
        ClientId key = Stream.generate(any::signer)
                .limit(4)
                .filter(coins.keys::isRevoked)
                .findFirst()
                .orElseGet(any::signer);
        ClientId collector = coins.keys.collectorOf(key).orElse(key);
        if (coins.keys.partyCount() > 0 && (collector.equals(ClientId.AUTHORITY) != any.isOneIn(6))) {
            oracle.govern(new Money.Collect(key));
        } else {
            oracle.send(any.mostly(collector), new Money.Collect(key));
        }
    }

    private Query<?> query() {
        ClientId key = any.isOneIn(8) ? LedgerCallerService.ACCOUNT : any.signer();
        long payment = any.isOneIn(4) ? 0 : random.below((int) oracle.statements.lastNumber() + 2);
        int hop = any.isOneIn(4) ? coins.hops.size() : random.below(coins.hops.size() + 1);
        return switch (random.below(14)) {
            case 0 -> new StatementOf(key, payment);
            case 1 -> new PaymentOf(payment);
            case 2 -> new RecentPayments(Optional.of(key).filter(unused -> any.isOneIn(2)), payment);
            case 3 -> new BalancesOf(List.of(key, any.signer()));
            case 4 -> new HoldersOf(List.of(any.coin(), any.coin()));
            case 5 -> new HoldingsOf(key, any.coin().serial() - 1);
            case 6 -> any.isOneIn(2) ? new TotalSupply() : new NextSerial();
            case 7 ->
                hop == 0 || any.isOneIn(2)
                        ? new TrailOf(any.coin(), 0)
                        : new TrailOf(new CoinId(coins.hops.get(hop - 1).serial()), any.near(hop));
            case 8 -> new HopsAfter(any.near(hop), random.below(4));
            case 9, 10 ->
                new ReceiptsOf(
                        key,
                        any.recent(oracle.contracts.receipts.keySet())
                                .filter(unused -> any.isOneIn(3))
                                .orElse(Digest.ZERO));
            default -> new OutcomeOf(contracts.transaction());
        };
    }
}
