package org.kingcobra.mac;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.mac.JointTransaction.CoinPayment;
import org.kingcobra.mac.JointTransaction.Delivery;
import org.kingcobra.mac.JointTransaction.Part;
import org.kingcobra.mac.wire.CoinLeg;
import org.kingcobra.mac.wire.GoodsLeg;
import org.kingcobra.mac.wire.GoodsMessage;
import org.kingcobra.mac.wire.SignedTransaction;
import org.kingcobra.mac.wire.TransactionPart;
import org.kingcobra.mac.wire.TransactionTerms;

/**
 * Converts joint transactions to and from the serialized form that their participants sign. The decoders throw
 * {@link IllegalArgumentException} for invalid values.
 */
final class TransactionMessages {
    private TransactionMessages() {}

    static ByteString terms(Digest ledger, List<Part> parts) {
        TransactionTerms.Builder terms = TransactionTerms.newBuilder().setLedger(ledger.bytes());
        parts.forEach(part -> terms.addParts(encode(part)));
        return terms.build().toByteString();
    }

    static JointTransaction transaction(ByteString bytes) throws InvalidProtocolBufferException {
        checkArgument(
                bytes.size() <= JointTransaction.BYTES_MAX, "expected at most %s bytes", JointTransaction.BYTES_MAX);
        SignedTransaction signed = SignedTransaction.parseFrom(bytes);
        TransactionTerms terms = TransactionTerms.parseFrom(signed.getTerms());
        List<Part> parts =
                terms.getPartsList().stream().map(TransactionMessages::decode).toList();
        JointTransaction transaction =
                new JointTransaction(new Digest(terms.getLedger()), parts, signed.getSignaturesList());
        // So the signatures cover the bytes as received, and these hide nothing from a signer.
        checkArgument(transaction.encode().equals(bytes), "expected the canonical encoding");
        return transaction;
    }

    private static TransactionPart encode(Part part) {
        TransactionPart.Builder message = TransactionPart.newBuilder()
                .setSigner(part.signer().key())
                .setReference(part.reference())
                .setDeadlineMicros(part.deadlineMicros());
        for (CoinPayment payment : part.payments()) {
            Spend spend = payment.spend();
            message.addPayments(CoinLeg.newBuilder()
                    .setCoin(spend.coin().serial())
                    .setHop(spend.hop())
                    .setDenomination(payment.denomination())
                    .setReceiver(spend.receiver().key()));
        }
        for (Delivery delivery : part.deliveries()) {
            message.addDeliveries(GoodsLeg.newBuilder()
                    .setGoods(encode(delivery.goods()))
                    .setReceiver(delivery.receiver().key())
                    .setReceipt(delivery.receipt().map(Digest::bytes).orElse(ByteString.EMPTY))
                    .setHop(delivery.hop()));
        }
        return message.build();
    }

    private static GoodsMessage encode(Goods goods) {
        return GoodsMessage.newBuilder()
                .setIssuer(goods.issuer().key())
                .setCommodity(goods.commodity())
                .setQuantity(goods.quantity())
                .setExpiryMicros(goods.expiryMicros())
                .build();
    }

    private static Part decode(TransactionPart part) {
        return new Part(
                new ClientId(part.getSigner()),
                part.getReference(),
                part.getDeadlineMicros(),
                part.getPaymentsList().stream().map(TransactionMessages::decode).toList(),
                part.getDeliveriesList().stream()
                        .map(TransactionMessages::decode)
                        .toList());
    }

    private static CoinPayment decode(CoinLeg leg) {
        return new CoinPayment(
                new Spend(new CoinId(leg.getCoin()), leg.getHop(), new ClientId(leg.getReceiver())),
                leg.getDenomination());
    }

    private static Delivery decode(GoodsLeg leg) {
        Optional<Digest> receipt =
                Optional.of(leg.getReceipt()).filter(id -> !id.isEmpty()).map(Digest::new);
        return new Delivery(decode(leg.getGoods()), new ClientId(leg.getReceiver()), receipt, leg.getHop());
    }

    private static Goods decode(GoodsMessage goods) {
        return new Goods(
                new ClientId(goods.getIssuer()), goods.getCommodity(), goods.getQuantity(), goods.getExpiryMicros());
    }
}
