package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;
import static com.google.common.base.Preconditions.checkState;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.JointTransaction.CoinPayment;
import org.kingcobra.mac.JointTransaction.Part;
import org.kingcobra.mac.LedgerCommands.Transfer;

/**
 * Builds one participant's side of an atomic transaction: what the participant gives, and what it expects in return.
 *
 * <p>For a plain payment, call {@link #submit}. A transaction that involves other signers takes four steps:
 *
 * <ol>
 *   <li>Each participant calls {@link #propose}.
 *   <li>The proposals are combined with {@link JointTransaction#and}.
 *   <li>Each participant calls {@link #sign} on the combined transaction.
 *   <li>One participant calls {@link MacClient#commit}.
 * </ol>
 *
 * <p>Paying with a coin consumes its handle, but the ledger does not change until the transaction is submitted or
 * committed. This class is not thread-safe.
 */
public final class MacTransaction {
    private final MacClient owner;
    private final List<MacCoin> coins = new ArrayList<>();
    private final List<Spend> spends = new ArrayList<>();
    private final Map<String, Long> expected = new TreeMap<>();
    private Optional<Part> proposed = Optional.empty();
    private boolean ended;

    MacTransaction(MacClient owner) {
        this.owner = owner;
    }

    /** Adds a coin of any asset, whose handle is used up. */
    public MacTransaction pay(MacCoin coin, ClientId receiver) {
        checkNotProposed();
        spends.add(coin.take(receiver));
        coins.add(coin);
        return this;
    }

    /** Demands a value in the asset of the client that has begun this transaction, as {@link #expect(long, String)} does. */
    public MacTransaction expect(long value) {
        return expect(value, owner.asset());
    }

    /**
     * Demands coins of an asset that are worth at least this much from the other parties. Demands add up.
     *
     * @throws IllegalArgumentException if the value is negative
     * @throws IllegalStateException if the transaction was proposed or has ended
     */
    public MacTransaction expect(long value, String asset) {
        checkNotProposed();
        checkArgument(value >= 0, "expected a value of at least 0, got %s", value);
        expected.merge(asset, value, Math::addExact);
        return this;
    }

    private void checkNotProposed() {
        checkState(!ended && proposed.isEmpty(), "expected an open transaction that is not proposed yet");
    }

    /**
     * Fixes this party's part and returns it, unsigned, for the other parties. It binds nobody: {@link #cancel} still works.
     *
     * @param reference this party's name for the trade. Use a new one each time, because equal terms execute only once
     * @param deadlineMicros agreed time from which the transaction can no longer be committed
     * @throws IllegalArgumentException if the part breaks a rule of {@link Part} or a limit of {@link JointTransaction}
     */
    public JointTransaction propose(String reference, long deadlineMicros) {
        checkNotProposed();
        List<CoinPayment> payments = IntStream.range(0, coins.size())
                .mapToObj(i -> new CoinPayment(
                        spends.get(i), coins.get(i).denomination(), coins.get(i).asset()))
                .toList();
        Part part = new Part(owner.id(), ClientKey.of(owner.client().key()), reference, deadlineMicros, payments);
        JointTransaction proposal = JointTransaction.of(owner.groupId(), List.of(part));
        proposed = Optional.of(part);
        return proposal;
    }

    /**
     * Signs the combined terms, once. They must contain this party's proposal unchanged and meet all its demands. Store
     * the result before you send it: after a crash, {@link MacClient#outcome} needs it. The coins are not locked. To
     * withdraw, get one of them from {@link MacClient#coins} and {@link MacCoin#renew renew} it.
     *
     * @param signer the identity of this party's client
     * @throws IllegalArgumentException if the terms are not acceptable; nothing is signed, and the transaction stays
     *     open
     * @throws IllegalStateException unless the transaction is proposed and has not ended
     */
    public JointTransaction sign(JointTransaction terms, Identity signer) {
        checkState(!ended && proposed.isPresent(), "expected a transaction that is proposed and not yet signed");
        checkArgument(
                signer.id().equals(proposed.get().key().asId()),
                "expected the identity of %s, got %s",
                owner.id(),
                signer.id());
        checkArgument(terms.isFor(owner.groupId()), "expected terms for this group's ledger");
        checkArgument(terms.parts().contains(proposed.get()), "expected terms that contain the proposal unchanged");
        Map<String, Long> offered = terms.valuesFor(owner.id());
        expected.forEach((asset, value) -> checkArgument(
                offered.getOrDefault(asset, 0L) >= value,
                "expected %s of %s, the terms give %s",
                value,
                asset,
                offered));
        JointTransaction signed = terms.signUnchecked(signer);
        end();
        return signed;
    }

    /** Sends the {@link #transfer}, and answers with one payment for each receiver and asset. */
    public CompletableFuture<Answer<List<Payment>>> submit() {
        return owner.client().submit(transfer());
    }

    /**
     * Ends a plain payment, and returns the command that moves all its coins or none. To survive a crash, store the
     * command and send it under a request id.
     *
     * @throws IllegalStateException if the transaction has ended, has no coins, or has demands
     */
    public Transfer transfer() {
        checkState(!ended && !spends.isEmpty(), "expected an open transaction with coins to pay");
        checkState(
                proposed.isEmpty() && expected.isEmpty(),
                "expected a plain payment; with demands, call propose, sign and commit");
        end();
        return new Transfer(List.copyOf(spends));
    }

    /**
     * Ends the transaction without signing anything, and returns new handles for its coins.
     *
     * @throws IllegalStateException if it was already signed, submitted or cancelled
     */
    public List<MacCoin> cancel() {
        end();
        return coins.stream().map(MacCoin::freshHandle).toList();
    }

    private void end() {
        checkState(!ended, "expected an open transaction");
        ended = true;
    }
}
