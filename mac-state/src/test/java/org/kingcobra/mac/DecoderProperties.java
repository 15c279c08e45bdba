package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.mac.Cast.ALICE;
import static org.kingcobra.mac.Cast.BOB;
import static org.kingcobra.mac.Cast.CAROL;
import static org.kingcobra.mac.Cast.MINT;
import static org.kingcobra.mac.Cast.spend;
import static org.kingcobra.mac.Cast.transfer;
import static org.kingcobra.mac.Trades.DEADLINE;
import static org.kingcobra.mac.Trades.TEA;
import static org.kingcobra.mac.Trades.paying;
import static org.kingcobra.mac.Trades.terms;

import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.ClientKey;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.LedgerCommands.ChangeAsset;
import org.kingcobra.mac.LedgerCommands.DefineAsset;
import org.kingcobra.mac.LedgerCommands.MakeCoin;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.OutcomeOf;
import org.kingcobra.mac.LedgerCommands.Redeem;
import org.kingcobra.mac.LedgerCommands.RefundEscrows;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.LedgerQueries.AssetsOf;
import org.kingcobra.mac.LedgerQueries.BalanceAt;
import org.kingcobra.mac.LedgerQueries.EscrowsOf;
import org.kingcobra.mac.LedgerQueries.HeldByKey;
import org.kingcobra.mac.LedgerQueries.HoldersOf;
import org.kingcobra.mac.LedgerQueries.HopsAfter;
import org.kingcobra.mac.LedgerQueries.RecentPayments;
import org.kingcobra.mac.LedgerQueries.StatementOf;
import org.kingcobra.mac.LedgerQueries.TrailOf;
import org.kingcobra.mac.Money.Pay;
import org.kingcobra.mac.Money.Refund;
import org.kingcobra.mac.Money.Release;

/** The ledger answers any bytes without throwing, and conserves value. */
class DecoderProperties {
    private static final List<Request<?>> REQUESTS = List.of(
            new Mint(10, 3, BOB.id(), 4),
            transfer(spend(1, 0, BOB), spend(2, 0, CAROL)),
            new OpenEscrow(BOB.id(), 3, DEADLINE),
            new Release(new EscrowId(Ledger.TAG, 1)),
            new Refund(new EscrowId(Ledger.TAG, 1)),
            new RefundEscrows(Cast.SHOP, 1, 2),
            new EscrowsOf(Ledger.TAG, 1),
            new Retire(List.of(new CoinId(1))),
            new OutcomeOf(terms(paying(BOB, spend(3, 0, ALICE), 100), paying(ALICE, spend(1, 0, BOB), 10))),
            new Redeem(PaymentSlip.sign(ServiceHarness.groupId(), BOB, spend(3, 0, ALICE), DEADLINE)),
            new Pay(BOB.id(), 3, "tea"),
            new DefineAsset(TEA, BOB.id()),
            new ChangeAsset(TEA, Optional.of(ALICE.id()), Optional.of(5L)),
            new MintAmount(3, BOB.id()).in(TEA),
            new Money.Freeze(BOB.id(), true),
            new MakeCoin(3, Optional.empty()),
            new AssetsOf(BOB.id(), Optional.of(TEA)),
            new HeldByKey(ClientKey.of(BOB.id())),
            new HopsAfter(1),
            new LedgerQueries.FreezesOf(Optional.of(ClientKey.of(BOB.id())), Optional.empty()),
            new LedgerQueries.GrantsOf(Optional.of(1), Optional.empty()),
            new LedgerCommands.FreezeKey(ClientKey.of(BOB.id()), true, Optional.empty()),
            new HoldersOf(List.of(new CoinId(3))),
            new TrailOf(new CoinId(3), 2),
            new StatementOf(BOB.id(), Instant.ofEpochSecond(1)),
            new BalanceAt(BOB.id(), Instant.ofEpochSecond(1)),
            new RecentPayments(Optional.of(BOB.id()), 3));

    @Property(tries = 100)
    void damagedRequestsAreAnswered(@ForAll long seed) {
        Random random = new Random(seed);
        Cast cast = Cast.withThreeCoins();
        for (Identity sender : List.of(ALICE, MINT, ALICE, BOB)) {
            List<ByteString> damaged = new ArrayList<>();
            for (Request<?> request : REQUESTS) {
                byte[] bytes = NamedRequest.payloadOf(request).toByteArray();
                bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
                damaged.add(ByteString.copyFrom(
                        bytes, 0, random.nextInt(5) == 0 ? random.nextInt(bytes.length) : bytes.length));
            }
            // The harness rethrows a service's exception.
            assertEquals(
                    damaged.size(),
                    cast.harness
                            .executeTogether(sender, NamedRequest.TAG, damaged)
                            .size());
            cast.audit();
        }
    }

    @Property(tries = 5_000)
    void anyBytesAreEvidenceOrNone(@ForAll @Size(max = 200) byte[] bytes) {
        DoubleSpend.decode(ByteString.copyFrom(bytes)).match(DoubleSpend::accused, reason -> reason);
        PaymentSlip.decode(ByteString.copyFrom(bytes)).match(PaymentSlip::spend, reason -> reason);
        JointTransaction.decode(ByteString.copyFrom(bytes)).match(JointTransaction::id, reason -> reason);
    }
}
