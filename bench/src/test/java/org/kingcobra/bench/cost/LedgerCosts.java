package org.kingcobra.bench.cost;

import static org.kingcobra.bench.cost.ServiceCosts.Asked.often;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.kingcobra.bench.cost.ServiceCosts.Asked;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.CoreCommands;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.HopReader;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.ProveTrail;
import org.kingcobra.mac.LedgerCommands.Reap;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.HoldersOf;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
import org.kingcobra.mac.LedgerQueries.HopsAfter;
import org.kingcobra.mac.LedgerQueries.TotalSupply;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.PaymentSlip;
import org.kingcobra.mac.Spend;

/** The ledger's rows: Eve has a million coins and asks for as much as she can. */
public final class LedgerCosts {
    private static final Identity MINT = Identities.wellKnown("costs mint");
    private static final Identity EVE = Identities.wellKnown("costs eve");
    private static final Identity BOB = Identities.wellKnown("costs bob");
    private static final int COINS = 1_000_000;
    /** Neighbours in a command lie far apart in memory. The stride does not divide the number of coins. */
    private static final long STRIDE = 7_919;

    private static final int COINS_PER_COMMAND = 65_536;
    private static final int ASKED_PER_COMMAND = 8_192;
    private static final long MINUTE_MICROS = 60_000_000;

    public static final ServiceCosts COMMANDS = new ServiceCosts(
                    "ledger", Ledger.mount(LedgerConfiguration.defaults(MINT.id(), Long.MAX_VALUE)))
            .add(
                    "transfer",
                    replica -> columns(
                            replica,
                            COINS_PER_COMMAND,
                            spends -> new RequestedOperation(Ledger.TAG, LedgerCommands.transfer(spends))))
            .add("transfer, one coin to oneself", replica -> {
                million(replica);
                return commands(
                        10,
                        i -> LedgerCommands.transferBatch(
                                IntStream.range(i * COINS_PER_COMMAND, (i + 1) * COINS_PER_COMMAND)
                                        .mapToObj(hop -> spend(0, hop, EVE.id()))
                                        .toList()));
            })
            .add("transfer, each refused", replica -> {
                million(replica);
                List<Spend> notHers = spends(0, COINS_PER_COMMAND, BOB.id());
                return often(BOB, Ledger.TAG, LedgerCommands.transferBatch(notHers));
            })
            .add("transfer to new keys", replica -> {
                million(replica);
                return commands(
                        100,
                        i -> LedgerCommands.transferBatch(IntStream.range(i * 1_000, i * 1_000 + 1_000)
                                .mapToObj(coin -> spend(coin, 0, newcomer(coin)))
                                .toList()));
            })
            .add("transfer, long gone by", replica -> {
                million(replica);
                moveOn(replica, 1_000);
                List<Spend> goneBy = Collections.nCopies(400, spend(0, 0, BOB.id()));
                return often(EVE, Ledger.TAG, LedgerCommands.transferBatch(goneBy));
            })
            .add("pay, with change", replica -> {
                replica.execute(MINT, new Mint(5_000, 1_000, EVE.id())).orThrow();
                return requests(
                        EVE, 1_000, i -> new Money.Pay(BOB.id(), 1L + i, "x".repeat(Payment.REFERENCE_BYTES_MAX)));
            })
            .add("pay, with the most coins", replica -> {
                million(replica);
                return often(EVE, new Money.Pay(BOB.id(), 4_000));
            })
            .add("pay, refused after a scan", replica -> {
                million(replica);
                return often(EVE, new Money.Pay(BOB.id(), COINS));
            })
            .add("trail with proof, after each payment", replica -> {
                replica.execute(MINT, new Mint(5_000, 1, EVE.id())).orThrow();
                Money.Pay pay = new Money.Pay(BOB.id(), 1);
                done(eachAlone(replica, EVE, Collections.nCopies(900, NamedRequest.payloadOf(pay))));
                return requests(EVE, 200, i -> i % 2 == 0 ? pay : new ProveTrail(new CoinId(1), 0));
            })
            .add("merge", replica -> {
                million(replica);
                return often(EVE, new LedgerCommands.MergeCoins());
            })
            .add("statement", replica -> {
                done(eachAlone(
                        replica,
                        MINT,
                        Collections.nCopies(
                                LedgerQueries.PAGE_PAYMENTS, NamedRequest.payloadOf(new Mint(1, 1, EVE.id())))));
                return often(EVE, new LedgerQueries.StatementOf(EVE.id(), 0));
            })
            .add("redeem", replica -> {
                million(replica);
                return requests(EVE, 900, i -> new Redeem(slip(spends(i * 1_000, 1_000, EVE.id()))));
            })
            .add("redeem, coin given away", replica -> {
                million(replica);
                PaymentSlip slip = slip(List.of(spend(0, 0, BOB.id())));
                moveOn(replica, 20_000);
                return often(BOB, new Redeem(slip));
            })
            .add(
                    "hold",
                    replica -> columns(
                            replica, 4_096, spends -> RequestedOperation.of(new OpenEscrow(spends, MINUTE_MICROS))))
            .add(
                    "hold, one coin each",
                    replica -> columns(replica, 1, held -> RequestedOperation.of(new OpenEscrow(held, MINUTE_MICROS))))
            .add("release", replica -> {
                List<EscrowId> held = held(replica);
                return requests(EVE, held.size(), i -> new Money.Release(held.get(i)));
            })
            .add("refund", replica -> {
                List<EscrowId> held = held(replica);
                return requests(BOB, held.size(), i -> new Money.Refund(held.get(i)));
            })
            .add(
                    "retire",
                    replica -> columns(replica, Retire.COINS_MAX, spends -> RequestedOperation.of(Retire.of(spends))))
            .add("reap", replica -> {
                Asked retiring = columns(replica, Retire.COINS_MAX, spends -> RequestedOperation.of(Retire.of(spends)));
                done(eachAlone(replica, EVE, retiring.commands().subList(0, 4)));
                return often(EVE, new Reap());
            })
            .add("mint", replica -> often(MINT, new Mint(1, 1 << 19, EVE.id())))
            .add("balances", replica -> {
                million(replica);
                crowd(replica, 100_000);
                return requests(
                        EVE,
                        14,
                        i -> new BalancesOf(IntStream.range(0, ASKED_PER_COMMAND)
                                .mapToObj(n -> newcomer((int) (n * STRIDE % 100_000)))
                                .toList()));
            })
            .add("holders", replica -> {
                million(replica);
                crowd(replica, 100_000);
                return often(
                        BOB,
                        new HoldersOf(IntStream.range(0, ASKED_PER_COMMAND)
                                .mapToObj(n -> new CoinId(1 + n * 11))
                                .toList()));
            })
            .add("holdings", replica -> {
                million(replica);
                return often(EVE, new HoldingsOf(EVE.id(), COINS - 1_000));
            })
            .add("supply", replica -> often(EVE, new TotalSupply()))
            .add("hops, as an ordered read", replica -> {
                million(replica);
                crowd(replica, 100_000);
                return often(
                        BOB,
                        CoreCommands.TAG,
                        CoreCommands.read(
                                NamedRequest.TAG,
                                NamedRequest.payloadOf(new HopsAfter(COINS, HopReader.PAGE_HOPS_MAX))));
            })
            .add("trail", replica -> {
                million(replica);
                moveOn(replica, 200);
                return often(BOB, new TrailOf(new CoinId(1), 0));
            })
            .add("trail with proof", replica -> {
                million(replica);
                moveOn(replica, 200);
                return often(BOB, new ProveTrail(new CoinId(1), 0));
            });

    private LedgerCosts() {}

    private static void million(ServiceHarness replica) {
        ByteString half = NamedRequest.payloadOf(new Mint(1, COINS / 2, EVE.id()));
        done(eachAlone(replica, MINT, List.of(half, half)));
    }

    private static List<Reply> eachAlone(ServiceHarness replica, Identity client, List<ByteString> commands) {
        return commands.stream()
                .map(command -> replica.execute(client, NamedRequest.TAG, command))
                .toList();
    }

    private static void crowd(ServiceHarness replica, int people) {
        for (int first = 0; first < people; first += 10_000) {
            List<Spend> gifts = IntStream.range(first, first + 10_000)
                    .mapToObj(i -> spend(i, 0, newcomer(i)))
                    .toList();
            done(List.of(replica.execute(EVE, Ledger.TAG, LedgerCommands.transferBatch(gifts))));
        }
    }

    /** Fills an envelope with commands that each name this number of different coins. */
    private static Asked columns(
            ServiceHarness replica, int coinsEach, Function<List<Spend>, RequestedOperation> command) {
        million(replica);
        RequestedOperation largest = command.apply(spends(COINS - coinsEach, coinsEach, BOB.id()));
        int count = Math.min(
                COINS / coinsEach,
                ServiceCosts.timesInAnEnvelope(largest.payload().size()));
        return new Asked(
                EVE,
                largest.service(),
                IntStream.range(0, count)
                        .mapToObj(i -> command.apply(spends(i * coinsEach, coinsEach, BOB.id()))
                                .payload())
                        .toList());
    }

    /** The largest escrows there can be, of all coins, for Bob. */
    private static List<EscrowId> held(ServiceHarness replica) {
        Asked holds = columns(replica, 4_096, spends -> RequestedOperation.of(new OpenEscrow(spends, MINUTE_MICROS)));
        long first = replica.unwrap(BatchExecutor.class).firstFreeOperation(EVE.id());
        done(eachAlone(replica, EVE, holds.commands()));
        return IntStream.range(0, holds.commands().size())
                .mapToObj(
                        i -> ByteBuffer.allocate(Long.BYTES).putLong(first + i).flip())
                .map(number -> new EscrowId(Ledger.TAG, EVE.id().key().concat(ByteString.copyFrom(number))))
                .toList();
    }

    private static Asked commands(int count, IntFunction<ByteString> command) {
        return new Asked(
                EVE, Ledger.TAG, IntStream.range(0, count).mapToObj(command).toList());
    }

    static Asked requests(Identity client, int count, IntFunction<Request<?>> request) {
        return new Asked(
                client,
                NamedRequest.TAG,
                IntStream.range(0, count)
                        .mapToObj(request)
                        .map(NamedRequest::payloadOf)
                        .toList());
    }

    private static List<Spend> spends(int first, int count, ClientId receiver) {
        return IntStream.range(first, first + count)
                .mapToObj(i -> spend(i, 0, receiver))
                .toList();
    }

    /** The serial number of the i-th coin that a command names. */
    private static Spend spend(int i, int hop, ClientId receiver) {
        return new Spend(new CoinId(1 + i * STRIDE % COINS), hop, receiver);
    }

    private static PaymentSlip slip(List<Spend> spends) {
        return PaymentSlip.sign(ServiceHarness.groupId(), EVE, 0, spends, Long.MAX_VALUE);
    }

    /** Sends the first coin to its own holder this number of times, over as many periods as that takes. */
    private static void moveOn(ServiceHarness replica, int times) {
        LedgerConfiguration.Budget budget = LedgerConfiguration.Budget.DEFAULT;
        for (int hop = 0; hop < times; hop += budget.coinMoves()) {
            replica.advanceTo((1L + hop / budget.coinMoves()) * budget.periodMicros());
            List<Spend> onwards = IntStream.range(hop, hop + budget.coinMoves())
                    .mapToObj(at -> spend(0, at, EVE.id()))
                    .toList();
            done(List.of(replica.execute(EVE, Ledger.TAG, LedgerCommands.transferBatch(onwards))));
        }
    }

    private static ClientId newcomer(int number) {
        ByteBuffer name = ByteBuffer.allocate(Integer.BYTES).putInt(number);
        return new ClientId(Digest.of(ByteString.copyFrom(name.flip())).bytes());
    }

    private static void done(List<Reply> replies) {
        replies.forEach(reply -> {
            if (!reply.isDone()) {
                throw new IllegalStateException("expected a command that is done, got " + reply);
            }
        });
    }
}
