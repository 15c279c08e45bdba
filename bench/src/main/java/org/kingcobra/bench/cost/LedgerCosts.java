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
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.HostCommands;
import org.kingcobra.bft.internal.execution.ReplicaHost;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.CoinId;
import org.kingcobra.mac.EscrowId;
import org.kingcobra.mac.HopReader;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.PaymentSlip;
import org.kingcobra.mac.Spend;

/** The ledger's rows: Eve has a million coins and asks for as much as she can. */
public final class LedgerCosts {
    private static final Identity MINT = Identities.wellKnown("costs mint");
    private static final Identity EVE = Identities.wellKnown("costs eve");
    private static final Identity BOB = Identities.wellKnown("costs bob");
    private static final int COINS = 1_000_000;
    /** Neighbours in a command lie far apart in memory; no divisor of the number of coins. */
    private static final long STRIDE = 7_919;

    private static final int COINS_PER_COMMAND = 65_536;
    private static final int ASKED_PER_COMMAND = 8_192;
    private static final long MINUTE_MICROS = 60_000_000;

    public static final ServiceCosts COMMANDS = new ServiceCosts(
                    "ledger", Ledger.mount(LedgerConfiguration.usual(MINT.id(), Long.MAX_VALUE)))
            .add("transfer", replica -> columns(replica, COINS_PER_COMMAND, spends -> LedgerCommands.transfer(spends)))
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
            .add("redeem", replica -> {
                million(replica);
                return commands(1_000, i -> LedgerCommands.redeem(slip(spends(i * 1_000, 1_000, EVE.id()))));
            })
            .add("redeem, coin given away", replica -> {
                million(replica);
                PaymentSlip slip = slip(List.of(spend(0, 0, BOB.id())));
                moveOn(replica, 20_000);
                return often(BOB, Ledger.TAG, LedgerCommands.redeem(slip));
            })
            .add("hold", replica -> columns(replica, 4_096, spends -> LedgerCommands.hold(spends, MINUTE_MICROS)))
            .add(
                    "hold, one coin each",
                    replica -> columns(replica, 1, held -> LedgerCommands.hold(held, MINUTE_MICROS)))
            .add("release", replica -> {
                List<EscrowId> held = held(replica);
                return commands(held.size(), i -> LedgerCommands.release(held.get(i)));
            })
            .add("refund", replica -> {
                List<EscrowId> held = held(replica);
                return new Asked(
                        BOB,
                        Ledger.TAG,
                        held.stream().map(LedgerCommands::refund).toList());
            })
            .add("retire", replica -> columns(replica, COINS_PER_COMMAND, LedgerCommands::retire))
            .add("reap", replica -> {
                Asked retiring = columns(replica, COINS_PER_COMMAND, LedgerCommands::retire);
                done(eachAlone(replica, EVE, retiring.commands().subList(0, 5)));
                return often(EVE, Ledger.TAG, LedgerCommands.reap());
            })
            .add("mint", replica -> often(MINT, Ledger.TAG, LedgerCommands.mint(1, 1 << 19, EVE.id())))
            .add("balances", replica -> {
                million(replica);
                crowd(replica, 100_000);
                return commands(
                        14,
                        i -> LedgerCommands.balances(IntStream.range(0, ASKED_PER_COMMAND)
                                .mapToObj(n -> newcomer((int) (n * STRIDE % 100_000)))
                                .toList()));
            })
            .add("holders", replica -> {
                million(replica);
                crowd(replica, 100_000);
                return often(
                        BOB,
                        Ledger.TAG,
                        LedgerCommands.holders(IntStream.range(0, ASKED_PER_COMMAND)
                                .mapToObj(n -> new CoinId(1 + n * 11))
                                .toList()));
            })
            .add("holdings", replica -> {
                million(replica);
                ByteString question = LedgerCommands.holdings(EVE.id(), COINS - 1_000);
                ByteString refused = LedgerCommands.transfer(List.of(spend(1, 0, BOB.id()), spend(1, 0, BOB.id())));
                return commands(8_000, i -> i % 2 == 0 ? refused : question);
            })
            .add("supply", replica -> often(EVE, Ledger.TAG, LedgerCommands.supply()))
            .add("hops, as an ordered read", replica -> {
                million(replica);
                crowd(replica, 100_000);
                return often(
                        BOB,
                        HostCommands.TAG,
                        HostCommands.read(Ledger.TAG, HopReader.query(COINS, HopReader.PAGE_HOPS_MAX)));
            })
            .add("trail", replica -> {
                million(replica);
                moveOn(replica, 200);
                return often(BOB, Ledger.TAG, LedgerCommands.trail(new CoinId(1), 0));
            })
            .add("trail with proof", replica -> {
                million(replica);
                moveOn(replica, 200);
                return often(BOB, Ledger.TAG, LedgerCommands.trailProof(new CoinId(1), 0));
            });

    private LedgerCosts() {}

    private static void million(ServiceHarness replica) {
        ByteString half = LedgerCommands.mint(1, COINS / 2, EVE.id());
        done(eachAlone(replica, MINT, List.of(half, half)));
    }

    private static List<Reply> eachAlone(ServiceHarness replica, Identity client, List<ByteString> commands) {
        return commands.stream()
                .map(command -> replica.execute(client, Ledger.TAG, command))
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

    /** All that fits into an envelope of commands that name so many different coins each. */
    private static Asked columns(ServiceHarness replica, int coinsEach, Function<List<Spend>, ByteString> command) {
        million(replica);
        int bytes =
                command.apply(spends(COINS - coinsEach, coinsEach, BOB.id())).size();
        int count = Math.min(COINS / coinsEach, ServiceCosts.timesInAnEnvelope(bytes));
        return commands(count, i -> command.apply(spends(i * coinsEach, coinsEach, BOB.id())));
    }

    /** The largest escrows there can be, of all coins, for Bob. */
    private static List<EscrowId> held(ServiceHarness replica) {
        Asked holds = columns(replica, 4_096, spends -> LedgerCommands.hold(spends, MINUTE_MICROS));
        long first = replica.unwrap(ReplicaHost.class).firstFreeOperation(EVE.id());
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

    private static List<Spend> spends(int first, int count, ClientId receiver) {
        return IntStream.range(first, first + count)
                .mapToObj(i -> spend(i, 0, receiver))
                .toList();
    }

    /** Of the i-th coin in the order in which they are named. */
    private static Spend spend(int i, int hop, ClientId receiver) {
        return new Spend(new CoinId(1 + i * STRIDE % COINS), hop, receiver);
    }

    private static PaymentSlip slip(List<Spend> spends) {
        return PaymentSlip.sign(ServiceHarness.groupId(), EVE, 0, spends, Long.MAX_VALUE);
    }

    /** Sends the first coin to its own holder, so often, in as many periods as that takes. */
    private static void moveOn(ServiceHarness replica, int times) {
        LedgerConfiguration.Budget budget = LedgerConfiguration.Budget.USUAL;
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
