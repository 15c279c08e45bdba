package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.ProveTrail;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.HoldersOf;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;
import org.kingcobra.mac.LedgerQueries.HopsAfter;
import org.kingcobra.mac.LedgerQueries.OutcomeOf;
import org.kingcobra.mac.LedgerQueries.ReceiptsOf;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.wire.LedgerCommand;
import org.kingcobra.mac.wire.Transfer;

/** The ledger answers any bytes without throwing, and conserves value. */
class DecoderProperties {
    /** The cap keeps a damaged count from minting a million coins. */
    private static final LedgerConfiguration SMALL =
            new LedgerConfiguration(Cast.MINT.id(), 1_000, List.of(1L, 10L, 100L));

    private static final List<Request<?>> REQUESTS = List.of(
            new Mint(10, 3, Cast.BOB.id(), 4),
            new OpenEscrow(List.of(Cast.spend(1, 0, Cast.BOB)), 1_000),
            new Money.Release(new EscrowId(2, ByteString.copyFromUtf8("e"))),
            new Money.Refund(new EscrowId(2, ByteString.copyFromUtf8("e"))),
            Retire.of(List.of(Cast.spend(1, 0, Cast.BOB))),
            new OutcomeOf(Trades.terms(
                    Trades.paying(Cast.BOB, Cast.spend(3, 0, Cast.ALICE), 100),
                    Trades.issuing(Trades.TEA, Cast.BOB, "", 1))),
            new ReceiptsOf(Cast.BOB.id(), Digest.ZERO),
            new HopsAfter(1, 2),
            new Money.Pay(Cast.BOB.id(), 3),
            new BalancesOf(List.of(Cast.BOB.id())),
            new HoldersOf(List.of(new CoinId(3))),
            new HoldingsOf(Cast.BOB.id(), 1),
            new TrailOf(new CoinId(3), 3),
            new ProveTrail(new CoinId(3), 3),
            new Redeem(Evidence.slip(Cast.BOB, 1_000, Cast.spend(3, 0, Cast.ALICE))));

    private static final List<ByteString> COMMANDS = Stream.concat(
                    Stream.of(
                            LedgerCommands.transfer(List.of(Cast.spend(1, 0, Cast.BOB), Cast.spend(2, 0, Cast.CAROL))),
                            LedgerCommands.transferBatch(
                                    List.of(Cast.spend(1, 0, Cast.BOB), Cast.spend(1, 0, Cast.CAROL)))),
                    REQUESTS.stream().map(NamedRequest::payloadOf))
            .toList();

    @Property(tries = 10_000)
    @Tag("heavy")
    void anyBytesAreAnswered(@ForAll @Size(max = 60) byte[] bytes) {
        execute(ledger(), ByteString.copyFrom(bytes));
    }

    @Property(tries = 10_000)
    @Tag("heavy")
    void commandsWithSomeBytesChangedAreAnswered(@ForAll("damaged") ByteString bytes) {
        PureLedger ledger = ledger();
        execute(ledger, bytes);
        assertEquals(List.of(), ledger.ledger.audit());
    }

    @Property(tries = 2_000)
    void columnsAreReadAsTheLibraryReadsThem(
            @ForAll @Size(min = 1, max = 50) List<@IntRange(min = 0) Integer> numbers, @ForAll boolean single)
            throws InvalidProtocolBufferException {
        Transfer.Builder transfer = Transfer.newBuilder();
        for (int number : numbers) {
            transfer.addCoins(number * 1_000_003L).addHops(number / 3);
            if (!single || transfer.getReceiversCount() == 0) {
                transfer.addReceivers(number / 7);
            }
        }
        SpendColumns columns = new SpendColumns();
        FramedCommand framed = FramedCommand.read(
                LedgerCommand.newBuilder().setTransferBatch(transfer).build().toByteString());
        columns.read(framed.body());
        List<Long> coins = new ArrayList<>();
        for (int i = 0; i < columns.count(); i++) {
            coins.add(columns.coin(i));
            assertEquals(transfer.getHops(i), columns.hop(i));
            assertEquals(transfer.getReceivers(single ? 0 : i), columns.receiver(i));
        }
        assertEquals(transfer.getCoinsList(), coins);
        assertEquals(LedgerCommand.TRANSFER_BATCH_FIELD_NUMBER, framed.field());
    }

    @Property(tries = 5_000)
    void anyBytesAreEvidenceOrNone(@ForAll @Size(max = 200) byte[] bytes) {
        DoubleSpend.decode(ByteString.copyFrom(bytes)).match(DoubleSpend::accused, reason -> reason);
        PaymentSlip.decode(ByteString.copyFrom(bytes)).match(PaymentSlip::spends, reason -> reason);
        Trail.decode(ByteString.copyFrom(bytes)).match(Trail::holders, reason -> List.of());
        TrailProof.decode(ByteString.copyFrom(bytes)).match(TrailProof::opening, reason -> reason);
    }

    private static void execute(PureLedger ledger, ByteString bytes) {
        execute(ledger, new RequestedOperation(Ledger.TAG, bytes));
        execute(ledger, new RequestedOperation(NamedRequest.TAG, bytes));
    }

    private static void execute(PureLedger ledger, RequestedOperation operation) {
        for (ClientId client : List.of(Cast.ALICE.id(), Cast.MINT.id())) {
            // PureLedger lets a service's exception through, so a ledger that throws fails here.
            Reply reply = ledger.execute(client, operation);
            assertFalse(reply.is(CoreStatus.SERVICE_FAILED), reply::text);
            assertEquals(reply.isDone(), reply.effective(), reply::text);
        }
    }

    private static PureLedger ledger() {
        PureLedger ledger = new PureLedger(SMALL, TransferRule::new);
        ledger.execute(Cast.MINT.id(), new Mint(10, 2, Cast.ALICE.id()));
        ledger.execute(Cast.MINT.id(), new Mint(100, 1, Cast.BOB.id()));
        return ledger;
    }

    @Provide
    static Arbitrary<ByteString> damaged() {
        Arbitrary<Integer> places = Arbitraries.integers().between(0, 1 << 16);
        return Combinators.combine(Arbitraries.of(COMMANDS), places, Arbitraries.bytes(), places, Arbitraries.bytes())
                .as((command, place, value, otherPlace, otherValue) -> {
                    byte[] bytes = command.toByteArray();
                    bytes[place % bytes.length] = value;
                    // Most damage to the first bytes is noticed at once, so the second change hits the fields after the
                    // name.
                    int fields = NamedRequest.decode(command)
                            .map(named -> named.name().length() + 4)
                            .orElse(2);
                    bytes[Math.min(bytes.length - 1, fields + otherPlace % 12)] = otherValue;
                    return ByteString.copyFrom(bytes, 0, place % 5 == 0 ? place % bytes.length : bytes.length);
                });
    }
}
