package org.kingcobra.bench.ledger;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.kingcobra.bench.measure.LoadFailedException;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Ordered.Origin;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.typed.Dispatcher;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.state.Journal;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.mac.LedgerService;

/** The shipped ledger without a group. It decodes, checks, applies, journals, hashes and stores random transfers. */
public final class UnreplicatedLedger {
    public static final int COMMAND_TRANSFERS = 4_000;

    /** As many transfers as the circulation has in flight. */
    public static final int BATCH_TRANSFERS = 128_000;

    static final int COMMANDS = BATCH_TRANSFERS / COMMAND_TRANSFERS;

    private static final int MINTED_TOGETHER = 100_000;

    /** In this much agreed time a coin moves once on average, far below its budget. */
    private static final long MOVE_MICROS = 10_000_000;

    private static final ClientId MINT = Identities.wellKnown("bench mint").id();

    private final ClientId[] people = new ClientId[RandomTransfers.PEOPLE];
    private final Journal journal = new Journal();
    private final StateSpace space = new StateSpace(Ledger.NAME, journal);
    private final Dispatcher ledger = (Dispatcher) Services.define(
            space, service -> new LedgerService(LedgerConfiguration.defaults(MINT, Long.MAX_VALUE), service));
    private final RandomTransfers source;
    private final List<Ordered> batch = new ArrayList<>();
    private final int coins;
    private long commands;

    public UnreplicatedLedger(int coins) {
        this.coins = coins;
        space.enter(Mount.FIRST_VERSION, space.seal());
        source = new RandomTransfers(coins);
        for (int person = 0; person < people.length; person++) {
            people[person] = Identities.wellKnown("bench person " + person).id();
            int end = RandomTransfers.firstCoin(person + 1, people.length, coins);
            for (int coin = RandomTransfers.firstCoin(person, people.length, coins);
                    coin < end;
                    coin += MINTED_TOGETHER) {
                ByteString mint =
                        NamedRequest.payloadOf(new Mint(1, Math.min(MINTED_TOGETHER, end - coin), people[person]));
                ledger.call(NamedRequest.decode(mint).orElseThrow(), command(MINT, mint), Alone.INSTANCE);
                journal.commit();
            }
        }
    }

    /** Generates and encodes the next batch, as clients would. */
    public void prepare() {
        batch.clear();
        long[] transfers = new long[COMMAND_TRANSFERS];
        for (int i = 0; i < COMMANDS; i++) {
            int payer = source.draw(i % people.length, transfers);
            batch.add(command(people[payer], RandomTransfers.command(transfers, people)));
            source.received(transfers);
        }
        ledger.onClockReading(batch.get(0), Alone.INSTANCE);
    }

    /** Executes that batch, and fails unless every transfer is done. */
    public void execute() {
        for (Ordered command : batch) {
            Reply reply = ledger.apply(command, Alone.INSTANCE);
            if (!reply.equals(Reply.DONE)) {
                throw new LoadFailedException("expected every transfer to be done, got " + reply);
            }
            journal.commit();
        }
    }

    private Ordered command(ClientId signer, ByteString payload) {
        commands++;
        long micros = MOVE_MICROS * COMMAND_TRANSFERS / coins * commands;
        return new Ordered(
                commands, 0, new OperationId(signer, commands), payload, micros, new Origin(ByteString.EMPTY, 0));
    }

    /** An environment without other services and without subscribers. */
    private enum Alone implements Context {
        INSTANCE;

        @Override
        public <S> S service(Class<S> type) {
            throw new IllegalStateException("expected no call to another service, got one to " + type);
        }

        @Override
        public void publish(String topic, ByteString payload) {
            // There are no subscribers.
        }
    }
}
