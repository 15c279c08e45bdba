package org.kingcobra.mac;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import java.util.List;
import java.util.stream.IntStream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.mac.ledger.KeyNumbers;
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
    // as varints
    private static final int INT_BYTES_MAX = 5;
    private static final int LONG_BYTES_MAX = 10;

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
        return columns(LedgerCommand.TRANSFER_FIELD_NUMBER, spends, ByteString.EMPTY);
    }

    /** Each spend for itself. */
    public static ByteString transferBatch(List<Spend> spends) {
        return columns(LedgerCommand.TRANSFER_BATCH_FIELD_NUMBER, spends, ByteString.EMPTY);
    }

    /** The bytes that the generated code would write, in one pass and without a list that grows. */
    private static ByteString columns(int command, List<Spend> spends, ByteString lastFields) {
        KeyNumbers numbers = new KeyNumbers();
        Transfer.Builder table = Transfer.newBuilder();
        byte[] coins = new byte[Math.multiplyExact(LONG_BYTES_MAX, spends.size())];
        byte[] hops = new byte[INT_BYTES_MAX * spends.size()];
        byte[] receivers = new byte[INT_BYTES_MAX * spends.size()];
        int coinsEnd = 0;
        int hopsEnd = 0;
        int receiversEnd = 0;
        for (Spend spend : spends) {
            int number = numbers.get(spend.receiver());
            if (number == 0) {
                number = numbers.add(spend.receiver());
                table.addReceiverTable(spend.receiver().key());
            }
            coinsEnd = putVarint(coins, coinsEnd, spend.coin().serial());
            hopsEnd = putVarint(hops, hopsEnd, spend.hop());
            receiversEnd = putVarint(receivers, receiversEnd, number - 1);
        }
        boolean isOneForAll = table.getReceiverTableCount() == 1;
        ByteString body = packed(Transfer.COINS_FIELD_NUMBER, coins, coinsEnd)
                .concat(packed(Transfer.HOPS_FIELD_NUMBER, hops, hopsEnd))
                .concat(packed(Transfer.RECEIVERS_FIELD_NUMBER, receivers, isOneForAll ? 1 : receiversEnd))
                .concat(table.build().toByteString())
                .concat(lastFields);
        return UnsafeByteOperations.unsafeWrap(field(command, body).toByteArray());
    }

    private static ByteString packed(int field, byte[] varints, int end) {
        return end == 0 ? ByteString.EMPTY : field(field, UnsafeByteOperations.unsafeWrap(varints, 0, end));
    }

    private static ByteString field(int number, ByteString content) {
        byte[] head = new byte[2 * INT_BYTES_MAX];
        int end = putVarint(head, putVarint(head, 0, SpendColumns.tag(number)), content.size());
        return UnsafeByteOperations.unsafeWrap(head, 0, end).concat(content);
    }

    private static int putVarint(byte[] to, int start, long number) {
        int at = start;
        long rest = number;
        while (rest >>> 7 != 0) {
            to[at++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        to[at] = (byte) rest;
        return at + 1;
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
        return columns(
                LedgerCommand.HOLD_FIELD_NUMBER,
                spends,
                Hold.newBuilder().setDeadlineMicros(deadlineMicros).build().toByteString());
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
