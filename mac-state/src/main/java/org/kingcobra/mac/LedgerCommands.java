package org.kingcobra.mac;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.stream.IntStream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.mac.wire.BalanceQuery;
import org.kingcobra.mac.wire.EscrowName;
import org.kingcobra.mac.wire.Hold;
import org.kingcobra.mac.wire.HolderQuery;
import org.kingcobra.mac.wire.HoldingsQuery;
import org.kingcobra.mac.wire.LedgerCommand;
import org.kingcobra.mac.wire.Mint;
import org.kingcobra.mac.wire.Reap;
import org.kingcobra.mac.wire.ReceiptsQuery;
import org.kingcobra.mac.wire.Retire;
import org.kingcobra.mac.wire.SupplyQuery;
import org.kingcobra.mac.wire.TracedSlip;
import org.kingcobra.mac.wire.TrailQuery;
import org.kingcobra.mac.wire.Transfer;

/** The payloads of the ledger's commands; {@link MacClient} sends them for you. */
public final class LedgerCommands {
    private LedgerCommands() {}

    /**
     * Issues coins; to be signed by the mint.
     *
     * @param denomination value of each
     */
    public static ByteString mint(long denomination, int count, ClientId receiver) {
        return mint(denomination, count, receiver, 0);
    }

    /** As {@link #mint(long, int, ClientId)}, refused unless {@code firstSerial} is what comes next. */
    public static ByteString mint(long denomination, int count, ClientId receiver, long firstSerial) {
        return encode(LedgerCommand.newBuilder()
                .setMint(Mint.newBuilder()
                        .setDenomination(denomination)
                        .setCount(count)
                        .setReceiver(receiver.key())
                        .setFirstSerial(firstSerial)));
    }

    /** All spends or none. */
    public static ByteString transfer(List<Spend> spends) {
        return TransferColumns.of(spends).allOrNothing();
    }

    /** Each spend for itself. {@link TransferColumns} builds the same faster. */
    public static ByteString transferBatch(List<Spend> spends) {
        return TransferColumns.of(spends).each();
    }

    /** What a payment that was made here spends. */
    static List<Spend> spends(ByteString payment) {
        try {
            LedgerCommand command = LedgerCommand.parseFrom(payment);
            Transfer columns = command.hasTransfer() ? command.getTransfer() : command.getTransferBatch();
            return IntStream.range(0, columns.getCoinsCount())
                    .mapToObj(i -> new Spend(
                            new CoinId(columns.getCoins(i)),
                            columns.getHops(i),
                            new ClientId(columns.getReceiverTable(
                                    columns.getReceivers(columns.getReceiversCount() == 1 ? 0 : i)))))
                    .toList();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("expected a payment", e);
        }
    }

    /** Puts coins into escrow for a payee; the spends must all name them. */
    public static ByteString hold(List<Spend> spends, long deadlineMicros) {
        return TransferColumns.of(spends)
                .command(
                        LedgerCommand.HOLD_FIELD_NUMBER,
                        Hold.newBuilder()
                                .setDeadlineMicros(deadlineMicros)
                                .build()
                                .toByteString());
    }

    public static ByteString release(EscrowId id) {
        return encode(LedgerCommand.newBuilder().setRelease(name(id)));
    }

    public static ByteString refund(EscrowId id) {
        return encode(LedgerCommand.newBuilder().setRefund(name(id)));
    }

    private static EscrowName name(EscrowId id) {
        return EscrowName.newBuilder().setIssuer(id.issuer()).setName(id.name()).build();
    }

    /** Gives coins up for good; the receivers of the spends are not looked at. */
    public static ByteString retire(List<Spend> spends) {
        Retire.Builder columns = Retire.newBuilder();
        spends.forEach(spend -> columns.addCoins(spend.coin().serial()).addHops(spend.hop()));
        return encode(LedgerCommand.newBuilder().setRetire(columns));
    }

    public static ByteString reap() {
        return encode(LedgerCommand.newBuilder().setReap(Reap.getDefaultInstance()));
    }

    public static ByteString balances(List<ClientId> participants) {
        BalanceQuery.Builder query = BalanceQuery.newBuilder();
        participants.forEach(participant -> query.addParticipants(participant.key()));
        return encode(LedgerCommand.newBuilder().setBalances(query));
    }

    public static ByteString holders(List<CoinId> coins) {
        HolderQuery.Builder query = HolderQuery.newBuilder();
        coins.forEach(coin -> query.addCoins(coin.serial()));
        return encode(LedgerCommand.newBuilder().setHolders(query));
    }

    /** Asks for free coins of a participant from a serial number upwards. */
    public static ByteString holdings(ClientId participant, long fromSerial) {
        return encode(LedgerCommand.newBuilder()
                .setHoldings(HoldingsQuery.newBuilder()
                        .setParticipant(participant.key())
                        .setFromSerial(fromSerial)));
    }

    public static ByteString supply() {
        return encode(LedgerCommand.newBuilder().setSupply(SupplyQuery.getDefaultInstance()));
    }

    /**
     * Asks for a coin's trail.
     *
     * @param fromHop {@link Trail#nextHop} of the part before, or 0 for the newest
     */
    public static ByteString trail(CoinId coin, long fromHop) {
        return encode(LedgerCommand.newBuilder()
                .setTrail(TrailQuery.newBuilder().setCoin(coin.serial()).setFromHop(fromHop)));
    }

    /** As {@link #trail}, with what leads to the root of the ledger's state. */
    public static ByteString trailProof(CoinId coin, long fromHop) {
        return encode(LedgerCommand.newBuilder()
                .setTrailProof(TrailQuery.newBuilder().setCoin(coin.serial()).setFromHop(fromHop)));
    }

    /** Brings a payment slip; to be signed by the receiver whom it names. */
    public static ByteString redeem(PaymentSlip slip) {
        return encode(LedgerCommand.newBuilder().setRedeem(slip.toMessage()));
    }

    /**
     * As {@link #redeem(PaymentSlip)}, where the ledger's own search for a double spend would be too much work.
     *
     * @param spentHop the number of the hop by which a coin of the slip left the payer; a wrong one is ignored
     */
    public static ByteString redeem(PaymentSlip slip, long spentHop) {
        return encode(LedgerCommand.newBuilder()
                .setRedeemTraced(TracedSlip.newBuilder().setSlip(slip.encode()).setSpentHop(spentHop)));
    }

    /** Executes a joint transaction. Any client may send it, and pays for its work. */
    public static ByteString commit(JointTransaction transaction) {
        return encode(LedgerCommand.newBuilder().setCommit(transaction.encode()));
    }

    /** Asks for the name of a transaction's {@link JointTransaction.Outcome}. */
    public static ByteString outcome(JointTransaction transaction) {
        return encode(LedgerCommand.newBuilder().setOutcome(transaction.encode()));
    }

    /** Asks for a page of a holder's goods receipts, ascending by id; {@link Digest#ZERO} precedes all ids. */
    public static ByteString receipts(ClientId holder, Digest after) {
        ReceiptsQuery query = ReceiptsQuery.newBuilder()
                .setHolder(holder.key())
                .setAfter(after.bytes())
                .build();
        return encode(LedgerCommand.newBuilder().setReceipts(query.toByteString()));
    }

    private static ByteString encode(LedgerCommand.Builder command) {
        return command.build().toByteString();
    }
}
