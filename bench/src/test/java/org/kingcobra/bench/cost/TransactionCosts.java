package org.kingcobra.bench.cost;

import static org.kingcobra.bench.cost.ServiceCosts.Asked.often;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.kingcobra.bench.cost.ServiceCosts.Asked;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.JointTransaction;
import org.kingcobra.mac.JointTransaction.CoinPayment;
import org.kingcobra.mac.JointTransaction.Part;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.Commit;
import org.kingcobra.mac.LedgerCommands.DefineAsset;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.OutcomeOf;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
import org.kingcobra.mac.ProofOfWork;

/** The ledger's rows for joint transactions and proof of work. */
public final class TransactionCosts {
    private static final Identity EVE = Identities.wellKnown("costs eve");
    private static final long DEADLINE_MICROS = 60_000_000;
    private static final LedgerConfiguration LEDGER = LedgerConfiguration.defaults(EVE.id(), Long.MAX_VALUE);
    private static final ProofOfWork WORK = new ProofOfWork(1);

    public static final ServiceCosts COMMANDS = new ServiceCosts("ledger", Ledger.mount(LEDGER))
            .add("joint: commit, 16 signers", replica -> commits(64, i -> ofManySigners(replica, i)))
            .add("joint: commit, 32 coins", replica -> commits(64, i -> ofManyCoins(replica, i)))
            .add("joint: commit, 32 assets", replica -> commits(8, i -> ofManyAssets(replica, i)))
            .add("joint: outcome", replica -> often(EVE, new OutcomeOf(ofManyCoins(replica, 0))));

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

    private static JointTransaction ofManySigners(ServiceHarness replica, int number) {
        List<Identity> signers = IntStream.range(0, JointTransaction.SIGNERS_MAX)
                .mapToObj(i -> Identities.wellKnown("costs signer " + number + " " + i))
                .toList();
        return signed(
                signers,
                signers.stream()
                        .map(signer -> part(signer, payments(replica, signer, 1, Asset.FIRST)))
                        .toList());
    }

    private static JointTransaction ofManyCoins(ServiceHarness replica, int number) {
        Identity payer = Identities.wellKnown("costs payer " + number);
        return signed(
                List.of(payer),
                List.of(part(payer, payments(replica, payer, JointTransaction.COINS_MAX, Asset.FIRST))));
    }

    private static JointTransaction ofManyAssets(ServiceHarness replica, int number) {
        List<CoinPayment> payments = new ArrayList<>();
        while (payments.size() < JointTransaction.COINS_MAX) {
            String asset = "a" + number + "-" + payments.size();
            replica.execute(EVE, new DefineAsset(asset, EVE.id())).orThrow();
            payments.addAll(payments(replica, EVE, 1, asset));
        }
        return signed(List.of(EVE), List.of(part(EVE, payments)));
    }

    /** Mints coins for a payer that has none. Each goes to a new key. */
    private static List<CoinPayment> payments(ServiceHarness replica, Identity payer, int coins, String asset) {
        replica.execute(EVE, new Mint(1, coins, payer.id()).in(asset)).orThrow();
        return replica.client(EVE).call(new HoldingsOf(payer.id()).in(asset)).stream()
                .map(coin -> new CoinPayment(coin.to(LedgerCosts.key(coin.serial())), 1, asset))
                .toList();
    }

    private static Part part(Identity signer, List<CoinPayment> payments) {
        return new Part(signer.id(), "", DEADLINE_MICROS, payments);
    }

    private static JointTransaction signed(List<Identity> signers, List<Part> parts) {
        JointTransaction transaction = JointTransaction.of(ServiceHarness.groupId(), parts);
        for (Identity signer : signers) {
            transaction = transaction.signUnchecked(signer);
        }
        return transaction;
    }
}
