package org.kingcobra.bench.cost;

import static org.kingcobra.bench.cost.ServiceCosts.Asked.often;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.kingcobra.bench.cost.ServiceCosts.Asked;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.internal.execution.untyped.NamedRequest;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.Goods;
import org.kingcobra.mac.JointTransaction;
import org.kingcobra.mac.JointTransaction.CoinPayment;
import org.kingcobra.mac.JointTransaction.Delivery;
import org.kingcobra.mac.JointTransaction.Part;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.Commit;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.OutcomeOf;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerQueries.ReceiptsOf;
import org.kingcobra.mac.ProofOfWork;

/** The ledger's rows for joint transactions, goods receipts and proof of work. */
public final class TransactionCosts {
    private static final Identity EVE = Identities.wellKnown("costs eve");
    private static final long DEADLINE_MICROS = 60_000_000;
    private static final LedgerConfiguration LEDGER = LedgerConfiguration.defaults(EVE.id(), Long.MAX_VALUE);
    private static final ProofOfWork WORK = new ProofOfWork(1);

    public static final ServiceCosts COMMANDS = new ServiceCosts("ledger", Ledger.mount(LEDGER))
            .add("joint: commit, 16 signers", replica -> commits(64, TransactionCosts::ofManySigners))
            .add("joint: commit, 32 coins", replica -> commits(64, i -> ofManyCoins(replica, i)))
            .add("joint: commit, 64 receipts", replica -> commits(256, TransactionCosts::ofManyReceipts))
            .add("joint: outcome", replica -> often(EVE, new OutcomeOf(ofManyCoins(replica, 0))))
            .add("joint: receipts", replica -> {
                commits(8, TransactionCosts::ofManyReceipts)
                        .commands()
                        .forEach(command ->
                                replica.execute(EVE, NamedRequest.TAG, command).orThrow());
                return often(EVE, new ReceiptsOf(EVE.id(), Digest.ZERO));
            });

    public static final ServiceCosts WITH_PROOF_OF_WORK = new ServiceCosts("ledger", Ledger.mount(LEDGER.with(WORK)))
            .add(
                    "mint with proof of work",
                    replica -> LedgerCosts.requests(
                            EVE,
                            256,
                            i -> WORK.mintCommand(
                                    ServiceHarness.groupId(),
                                    (long) i * Ledger.COINS_MAX,
                                    1,
                                    Ledger.COINS_MAX,
                                    EVE.id())));

    private TransactionCosts() {}

    private static Asked commits(int count, IntFunction<JointTransaction> transaction) {
        return LedgerCosts.requests(EVE, count, i -> new Commit(transaction.apply(i)));
    }

    private static JointTransaction ofManySigners(int number) {
        List<Identity> signers = IntStream.range(0, JointTransaction.SIGNERS_MAX)
                .mapToObj(i -> Identities.wellKnown("costs signer " + number + " " + i))
                .toList();
        return signed(
                signers,
                signers.stream().map(signer -> issuing(signer, number, 1)).toList());
    }

    private static JointTransaction ofManyReceipts(int number) {
        return signed(List.of(EVE), List.of(issuing(EVE, number, JointTransaction.RECEIPTS_MAX)));
    }

    /** Each coin goes to a new key. */
    private static JointTransaction ofManyCoins(ServiceHarness replica, int number) {
        Identity payer = Identities.wellKnown("costs payer " + number);
        replica.execute(EVE, new Mint(1, JointTransaction.COINS_MAX, payer.id()))
                .orThrow();
        List<CoinPayment> payments = LedgerCosts.holdings(replica, payer.id()).stream()
                .map(coin -> new CoinPayment(coin.to(LedgerCosts.key(coin.serial())), 1))
                .toList();
        return signed(List.of(payer), List.of(new Part(payer.id(), "", DEADLINE_MICROS, payments, List.of())));
    }

    private static Part issuing(Identity issuer, int number, int receipts) {
        Delivery delivery =
                new Delivery(new Goods(issuer.id(), "x".repeat(64), 1, DEADLINE_MICROS), EVE.id(), Optional.empty(), 0);
        return new Part(
                issuer.id(), "order " + number, DEADLINE_MICROS, List.of(), Collections.nCopies(receipts, delivery));
    }

    private static JointTransaction signed(List<Identity> signers, List<Part> parts) {
        JointTransaction transaction = JointTransaction.of(ServiceHarness.groupId(), parts);
        for (Identity signer : signers) {
            transaction = transaction.signUnchecked(signer);
        }
        return transaction;
    }
}
