package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientMemory;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerEvents.DoubleSpendAttempted;
import org.kingcobra.mac.MacTransaction.Moves;
import org.kingcobra.testing.StubClient;

/**
 * An owner pays with two independent devices. They may crash before or after a payment is recorded, sent, executed or
 * answered. A sent command may execute much later. Meanwhile a cheat promises coins twice.
 */
class HonestOwnersProperties {
    private static final Identity MINT = ServiceHarness.identity("mint");
    private static final Identity OWNER = ServiceHarness.identity("owner");
    private static final Identity CHEAT = ServiceHarness.identity("cheat");
    private static final Identity SHOP = ServiceHarness.identity("shop");
    private static final Identity OTHER_SHOP = ServiceHarness.identity("other shop");
    private static final int PAYMENTS = 2_000;
    private static final int COINS = 40;
    private static final long ROUND_MICROS = 100_000;
    /** So that half of the slips come too late. */
    private static final int ROUNDS_UNTIL_A_SLIP_IS_BROUGHT = 50;

    private static final long SLIP_MICROS = ROUNDS_UNTIL_A_SLIP_IS_BROUGHT * ROUND_MICROS;

    @Property(tries = 20, edgeCases = EdgeCasesMode.NONE)
    @Tag("heavy")
    void noHonestOwnerIsEverAccusedOrPaysTwiceAndEveryCheatIsCaught(@ForAll long seed) {
        new Town(seed).run();
    }

    private static final class Crash extends RuntimeException {}

    /** All clients and the ledger. */
    private static final class Town {
        /** A device's disk, which survives a crash. */
        private final class Disk implements ClientMemory {
            private List<ByteString> entries = new ArrayList<>();

            @Override
            public List<ByteString> read() {
                return List.copyOf(entries);
            }

            @Override
            public void append(ByteString entry) {
                mayCrash();
                entries.add(entry);
                mayCrash();
            }

            @Override
            public void replace(List<ByteString> replacing) {
                mayCrash();
                entries = new ArrayList<>(replacing);
                mayCrash();
            }
        }

        /** A connection that may lose a message, or deliver it late. */
        private Client line(Identity identity) {
            return new StubClient(identity.id(), ServiceHarness.groupId(), (service, payload) -> {
                mayCrash();
                if (isCalm || random.nextInt(20) > 0) {
                    Reply reply = ledger.execute(identity.id(), new RequestedOperation(service, payload));
                    mayCrash();
                    return CompletableFuture.completedFuture(reply);
                }
                late.add(() -> ledger.execute(identity.id(), new RequestedOperation(service, payload)));
                return CompletableFuture.failedFuture(new IllegalStateException("no answer"));
            });
        }

        /** One device: its disk, and the program that runs on it until it crashes. */
        private final class Device {
            private final Disk disk = new Disk();
            private MacClient program = start();
            /** Invoices that this device has to pay, one coin each. */
            private int open;

            /** The payments that it has recorded for the invoices, so that none counts twice. */
            private final Set<String> noted = new TreeSet<>();

            private MacClient start() {
                Client line = line(OWNER);
                Wallet.open(line, disk);
                return new MacClient(line);
            }

            /** Pays one invoice, and does not give up before it is paid. */
            void pay() {
                open++;
                while (open > 0) {
                    try {
                        program.settle().join().orThrow().forEach(this::note);
                        if (open > 0) {
                            List<MacCoin> coins = program.coins().join().orThrow();
                            MacCoin coin = coins.get(random.nextInt(coins.size()));
                            Spend spend = new Spend(coin.id(), coin.hop(), SHOP.id());
                            Moves moves = coin.move(SHOP.id()).join();
                            note(new MacClient.Settled(List.of(spend), moves.statuses()));
                        }
                    } catch (Crash | java.util.concurrent.CompletionException crashedOrUnanswered) {
                        program = random.nextBoolean() ? start() : program;
                    }
                }
            }

            private void note(MacClient.Settled payment) {
                if (payment.outcome() == MacClient.Outcome.PAID
                        && noted.add(payment.spends().toString())) {
                    open--;
                }
            }

            /** Reserves coins, and hands a slip for them to a shop, which may bring it at any time, or never. */
            void handOver() {
                try {
                    MacCoin coin = program.coins().join().orThrow().get(0);
                    program.reserve(List.of(coin), ledger.nowMicros() + SLIP_MICROS)
                            .join()
                            .value()
                            .ifPresent(blank -> {
                                PaymentSlip slip = blank.payTo(OTHER_SHOP.id(), OWNER);
                                mayCrash();
                                slips.add(slip);
                            });
                } catch (Crash | java.util.concurrent.CompletionException crashedOrUnanswered) {
                    program = start();
                }
            }
        }

        private final PureLedger ledger = new PureLedger(
                new LedgerConfiguration(
                        MINT.id(),
                        1_000,
                        List.of(1L),
                        new LedgerConfiguration.Budget(250, 1_000_000, 1_000, 1_000_000_000)),
                TransferRule::new);
        private final Deque<Runnable> late = new ArrayDeque<>();
        private final List<PaymentSlip> slips = new ArrayList<>();
        private final Set<LedgerStatus> brought = new TreeSet<>();
        private final Random random;
        private boolean isCalm;
        private int received;

        Town(long seed) {
            random = new Random(seed);
        }

        private void mayCrash() {
            if (!isCalm && random.nextInt(25) == 0) {
                throw new Crash();
            }
        }

        private Reply redeem(Identity receiver, PaymentSlip slip) {
            return ledger.execute(receiver.id(), new Redeem(slip));
        }

        void run() {
            for (Identity holder : List.of(OWNER, CHEAT)) {
                assertTrue(ledger.execute(MINT.id(), new Mint(1, COINS, holder.id()))
                        .isDone());
            }
            List<Device> devices = List.of(new Device(), new Device());
            int cheated = 0;
            for (int payment = 0; payment < PAYMENTS; payment++) {
                Device device = devices.get(random.nextInt(2));
                device.pay();
                if (random.nextInt(10) == 0) {
                    device.handOver();
                }
                if (random.nextInt(50) == 0) {
                    cheat(random.nextInt(4));
                    cheated++;
                }
                deliverLateCommandsAndSlips();
                ledger.advanceTo(MINT.id(), ledger.nowMicros() + ROUND_MICROS);
                giveBack();
            }
            while (!late.isEmpty()) {
                late.remove().run();
            }
            giveBack();
            assertEquals(PAYMENTS, received);
            assertEquals(
                    Set.of(LedgerStatus.DONE, LedgerStatus.ALREADY_TRANSFERRED, LedgerStatus.DEADLINE_PASSED), brought);
            assertEquals(cheated, accused().filter(CHEAT.id()::equals).count());
            assertEquals(0, accused().filter(OWNER.id()::equals).count());
            assertEquals(List.of(), ledger.ledger.audit());
        }

        private Stream<ClientId> accused() {
            return ledger.events().stream()
                    .filter(event -> event instanceof DoubleSpendAttempted)
                    .map(event -> ((DoubleSpendAttempted) event).spender());
        }

        private void deliverLateCommandsAndSlips() {
            if (!late.isEmpty() && random.nextInt(3) == 0) {
                late.remove().run();
            }
            for (PaymentSlip slip : List.copyOf(slips)) {
                if (random.nextInt(ROUNDS_UNTIL_A_SLIP_IS_BROUGHT) == 0) {
                    brought.add(LedgerStatus.of(redeem(OTHER_SHOP, slip)));
                    if (random.nextInt(3) > 0) { // Otherwise it is redeemed again.
                        slips.remove(slip);
                    }
                }
            }
        }

        /** The shops' customers are paid in turn, so that nobody runs out of coins. */
        private void giveBack() {
            isCalm = true;
            for (Identity shop : List.of(SHOP, OTHER_SHOP)) {
                for (MacCoin coin : new MacClient(line(shop)).coins().join().orThrow()) {
                    boolean isPayment = shop.equals(SHOP)
                            && ledger.ledger.path(coin.id()).holders().get(1).equals(OWNER.id());
                    received += isPayment ? 1 : 0;
                    Identity poorer = ledger.ledger.stake(OWNER.id()) < COINS ? OWNER : CHEAT;
                    assertTrue(coin.move(poorer.id()).join().allDone());
                }
            }
            isCalm = false;
        }

        /** Promises a coin to one shop, and gives it away in one of the possible ways. */
        private void cheat(int way) {
            MacCoin coin = freeCoinOfTheCheat();
            long deadline = ledger.nowMicros() + SLIP_MICROS;
            PaymentSlip promised = Evidence.slip(CHEAT, deadline, new Spend(coin.id(), coin.hop(), OTHER_SHOP.id()));
            Spend elsewhere = new Spend(coin.id(), coin.hop(), way == 0 ? CHEAT.id() : SHOP.id());
            if (way <= 1) {
                ledger.execute(CHEAT.id(), LedgerCommands.transfer(List.of(elsewhere)));
            } else if (way == 2) {
                redeem(SHOP, Evidence.slip(CHEAT, deadline, elsewhere));
            } else {
                Reply held = ledger.execute(CHEAT.id(), new OpenEscrow(List.of(elsewhere), deadline));
                EscrowId escrow = Evidence.escrow(held);
                ledger.execute(CHEAT.id(), new Money.Release(escrow));
            }
            assertEquals(
                    CHEAT.id(),
                    Evidence.doubleSpend(redeem(OTHER_SHOP, promised)).accused());
        }

        private MacCoin freeCoinOfTheCheat() {
            isCalm = true;
            MacCoin coin = new MacClient(line(CHEAT)).coins().join().orThrow().get(0);
            isCalm = false;
            return coin;
        }
    }
}
