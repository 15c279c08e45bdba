package org.kingcobra.workload.ledger;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.Goods;
import org.kingcobra.mac.GoodsReceipt;
import org.kingcobra.mac.JointTransaction;
import org.kingcobra.mac.JointTransaction.CoinPayment;
import org.kingcobra.mac.JointTransaction.Delivery;
import org.kingcobra.mac.JointTransaction.Part;
import org.kingcobra.mac.LedgerCommands;
import org.kingcobra.mac.LedgerCommands.Commit;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.PaymentSlip;
import org.kingcobra.mac.Spend;
import org.kingcobra.sim.random.RandomStream;

/** Signs slips and joint transactions, honestly or not, and sends them at once, later or again. */
final class ContractGenerator {
    private static final ByteString JUNK = ByteString.copyFromUtf8("junk");

    private final LedgerOracle oracle;
    private final ModelCoins coins;
    private final ModelContracts contracts;
    private final LedgerArguments any;
    private final RandomStream random;

    ContractGenerator(LedgerOracle oracle, LedgerArguments any, RandomStream random) {
        this.oracle = oracle;
        this.coins = oracle.coins;
        this.contracts = oracle.contracts;
        this.any = any;
        this.random = random;
    }

    void signSlip() {
        Identity payer = any.sender();
        ClientId receiver = any.signer();
        List<Spend> spends = any.spends(payer.id(), () -> receiver);
        long escrow = any.isOneIn(2) ? coins.group.nextOperation(payer.id()).number() : 0;
        if (escrow > 0) {
            oracle.send(
                    payer,
                    new OpenEscrow(
                            any.mostly(payer.id()).id(), new OpenEscrow(spends, 0).coins(), any.deadlineMicros()));
        } else if (any.isOneIn(2)) {
            oracle.transfer(
                    payer,
                    LedgerRequestGenerator.parse(LedgerCommands.transferBatch(spends.stream()
                            .map(spend -> new Spend(spend.coin(), spend.hop(), any.signer()))
                            .toList())));
        }
        boolean isGenuine = !any.isOneIn(10);
        boolean isForged = !isGenuine && any.isOneIn(2);
        long deadlineMicros = any.deadlineMicros();
        ByteString slip = PaymentSlip.sign(
                        isGenuine || isForged ? coins.group.groupId() : Digest.ZERO,
                        payer,
                        escrow,
                        spends,
                        deadlineMicros)
                .encode();
        contracts.slips.put(
                isForged ? withFalseSignature(slip) : slip,
                new ModelContracts.SlipFacts(payer.id(), escrow, spends, deadlineMicros, isGenuine));
        redeem();
    }

    /** Both encodings end with a signature. */
    private static ByteString withFalseSignature(ByteString signed) {
        return signed.substring(0, signed.size() - JUNK.size()).concat(JUNK);
    }

    void redeem() {
        any.recent(contracts.slips.entrySet()).ifPresent(slip -> {
            int hop = coins.hopAfter(random.pick(slip.getValue().spends()))
                    .map(ModelCoins.Movement::number)
                    .orElse(coins.hops.size());
            oracle.send(
                    any.mostly(slip.getValue().receiver()),
                    new Redeem(any.isOneIn(30) ? JUNK : slip.getKey(), any.isOneIn(2) ? 0 : any.near(hop)));
        });
    }

    void signTransaction() {
        List<Identity> signers = Stream.generate(any::sender)
                .limit(1L + random.below(2))
                .distinct()
                .sorted(Comparator.comparing(Identity::id))
                .toList();
        Set<Object> used = new LinkedHashSet<>();
        List<Part> parts =
                signers.stream().map(signer -> part(signer.id(), used)).toList();
        boolean isForThisLedger = !any.isOneIn(20);
        boolean isSigned = !any.isOneIn(12);
        JointTransaction joint =
                JointTransaction.of(isForThisLedger ? coins.group.groupId() : Digest.ZERO, Lists.reverse(parts));
        boolean isForged = !isSigned && any.isOneIn(2);
        for (Identity signer : signers.subList(isSigned || isForged ? 0 : 1, signers.size())) {
            joint = joint.signUnchecked(signer);
        }
        ByteString bytes = isForged ? withFalseSignature(joint.encode()) : joint.encode();
        contracts.transactions.put(bytes, new ModelContracts.JointFacts(joint.id(), parts, isForThisLedger, isSigned));
        if (!any.isOneIn(5)) {
            oracle.send(any.sender(), new Commit(bytes));
        }
    }

    /** @param used the coins and receipts of the other parts */
    private Part part(ClientId signer, Set<Object> used) {
        long deadlineMicros = any.deadlineMicros();
        List<CoinPayment> payments = new ArrayList<>();
        ClientId payee = any.receiver();
        for (Spend spend : Iterables.limit(any.spends(signer, () -> payee), random.below(3))) {
            ModelCoins.Piece coin = coins.pieces.get(spend.coin().serial());
            if (used.add(spend.coin())) {
                payments.add(new CoinPayment(spend, coin == null || any.isOneIn(30) ? 5 : coin.value()));
            }
        }
        List<Delivery> deliveries = new ArrayList<>();
        if (any.isOneIn(2)) {
            Goods goods =
                    new Goods(signer, "wheat", 1L + random.below(3), Math.max(deadlineMicros, any.deadlineMicros()));
            deliveries.add(new Delivery(goods, any.signer(), Optional.empty(), 0));
        }
        List<GoodsReceipt> held = contracts.receipts.values().stream()
                .map(ModelContracts.Issued::receipt)
                .filter(each -> each.holder().equals(signer) || any.isOneIn(50))
                .toList();
        any.recent(held)
                .filter(each -> any.isOneIn(2) && used.add(each.id()))
                .ifPresent(each -> deliveries.add(new Delivery(
                        each.goods(),
                        any.isOneIn(3) ? each.goods().issuer() : any.signer(),
                        Optional.of(each.id()),
                        any.isOneIn(6) ? any.near(each.hop()) : each.hop())));
        return new Part(signer, "trade " + contracts.transactions.size(), deadlineMicros, payments, deliveries);
    }

    /** An earlier transaction. With an unknown field it is not canonical. */
    ByteString transaction() {
        ByteString bytes = any.recent(contracts.transactions.keySet()).orElse(JUNK);
        return any.isOneIn(20) ? bytes.concat(ByteString.fromHex("7801")) : bytes;
    }
}
