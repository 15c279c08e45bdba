package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.Retire;
import org.kingcobra.mac.internal.ledger.TransferRun;
import org.kingcobra.mac.wire.LedgerCommand;

class TransferRunsProperties {
    private static final int COINS = 700;
    private static final List<ClientId> PEOPLE = IntStream.range(0, 300)
            .mapToObj(i -> new ClientId(Digest.hasher().add(i).digest().bytes()))
            .toList();
    private static final ClientId PAYER = PEOPLE.get(0);
    private static final LedgerConfiguration FEW_MOVES = new LedgerConfiguration(
            PAYER, 1_000_000, List.of(1L, 10L), new LedgerConfiguration.Budget(16, 1_000, 10, 1_000));

    private final PureLedger inRuns = new PureLedger(FEW_MOVES, TransferRule::new);
    private final PureLedger oneByOne = new PureLedger(FEW_MOVES, state -> new TransferRule(state) {
        @Override
        int allowed(int signer, TransferRun run, int count, SpendColumns columns, int from) {
            return 0;
        }
    });

    @Property(tries = 10, shrinking = ShrinkingMode.OFF)
    void runsGiveTheRepliesAndTheStateOfSingleTransfers(@ForAll long seed) {
        new TransferRunsProperties().play(new Random(seed));
    }

    @Property(tries = 200)
    void columnsAreWrittenAndReadAsTheGeneratedCodeDoes(@ForAll long seed) throws InvalidProtocolBufferException {
        Random random = new Random(seed);
        int people = 1 + random.nextInt(1 << random.nextInt(9));
        List<Spend> spends = Stream.generate(() -> new Spend(
                        new CoinId(1 + (random.nextInt(1 << 30) >> random.nextInt(30))),
                        random.nextInt(Integer.MAX_VALUE) >> random.nextInt(31),
                        PEOPLE.get(random.nextInt(people))))
                .limit(1L + random.nextInt(300))
                .toList();
        ByteString command = LedgerCommands.transferBatch(spends);
        assertEquals(LedgerCommand.parseFrom(command).toByteString(), command);
        assertEquals(spends, LedgerCommands.spends(command));
        SpendColumns read = new SpendColumns();
        read.read(FramedCommand.read(command).body());
        assertEquals(
                spends,
                IntStream.range(0, read.count())
                        .mapToObj(i -> new Spend(
                                new CoinId(read.coin(i)),
                                read.hop(i),
                                read.table().get(read.receiver(i))))
                        .toList());
    }

    private void play(Random random) {
        both(new Mint(1, COINS / 2, PAYER));
        both(new Mint(10, COINS / 2, PAYER));
        PEOPLE.subList(1, 290).forEach(person -> both(new Mint(1, 1, person)));
        both(Retire.of(List.of(new Spend(new CoinId(1 + random.nextInt(COINS)), 0, PAYER))));
        for (int command = 0; command < 30; command++) {
            List<Spend> spends = spends(random);
            both(random.nextInt(4) == 0 ? LedgerCommands.transfer(spends) : LedgerCommands.transferBatch(spends));
            assertEquals(oneByOne.root(), inRuns.root());
        }
        assertEquals(List.of(), inRuns.ledger.audit());
    }

    /** Mostly valid, and mostly back to the payer, so that coins reach their budget of moves. */
    private List<Spend> spends(Random random) {
        List<Spend> spends = new ArrayList<>();
        for (int serial = 1; serial <= COINS; serial++) {
            CoinId coin = new CoinId(serial);
            int hop = inRuns.ledger.path(coin).holders().size() - 1;
            ClientId receiver = PEOPLE.get(random.nextInt(40) == 0 ? random.nextInt(PEOPLE.size()) : 0);
            if (inRuns.ledger.owner(coin).orElse(PAYER).equals(PAYER) || random.nextInt(200) == 0) {
                spends.add(new Spend(coin, hop, receiver));
            }
            if (random.nextInt(300) == 0) {
                spends.add(
                        new Spend(random.nextInt(4) == 0 ? new CoinId(9_999) : coin, hop + random.nextInt(2), PAYER));
            }
        }
        return spends;
    }

    private void both(Request<?> request) {
        both(RequestedOperation.of(request));
    }

    private void both(ByteString transfer) {
        both(new RequestedOperation(Ledger.TAG, transfer));
    }

    private void both(RequestedOperation command) {
        assertEquals(oneByOne.execute(PAYER, command), inRuns.execute(PAYER, command));
    }
}
