package org.kingcobra.workload.ledger;

import static org.kingcobra.workload.ledger.LedgerStep.expect;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.ReadEvents;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerEvents.AssetReceived;
import org.kingcobra.mac.LedgerEvents.AssetSent;
import org.kingcobra.mac.LedgerEvents.PostedInAnyAsset;
import org.kingcobra.mac.LedgerEvents.Received;
import org.kingcobra.mac.LedgerEvents.Sent;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerQueries.BalanceAt;
import org.kingcobra.mac.LedgerQueries.HopsAfter;
import org.kingcobra.mac.LedgerQueries.StatementOf;
import org.kingcobra.sim.random.RandomStream;

/** Reads the ledger between two operations as each kind of reader, and lets the model judge the answers. */
final class LedgerAudit {
    /** The keys that have sent a request. */
    final Set<ClientId> clients = new TreeSet<>();

    private final LedgerModel model;
    private final RandomStream random;
    private final LedgerQueryGenerator queries;

    LedgerAudit(LedgerModel model) {
        this.model = model;
        random = LedgerSetup.random(model.setup.group(), "audit");
        queries = new LedgerQueryGenerator(model, random);
    }

    private List<ClientId> readers(LedgerView ledger) {
        return Stream.concat(clients.stream(), Stream.of(LedgerSetup.VIEWER.id(), LedgerSetup.CUSTOMER.id()))
                .filter(ledger.state()::permits)
                .toList();
    }

    void run(LedgerView ledger) {
        List<ClientId> readers = readers(ledger);
        List<ClientId> accounts = new ArrayList<>(readers);
        accounts.add(Cashier.ACCOUNT);
        for (ClientId reader : readers) {
            Stream.of(reader, random.pick(accounts))
                    .flatMap(account -> queries.all(account).stream())
                    .distinct()
                    .forEach(query -> read(reader, query, ledger));
            for (String asset : model.assets.defined.keySet()) {
                read(reader, new StatementOf(reader, 0).in(asset), ledger);
                model.accounts.linesOf(new ModelAccount(reader, asset)).stream()
                        .map(line -> line.payment().time())
                        .distinct()
                        .forEach(time -> read(reader, new BalanceAt(reader, time).in(asset), ledger));
            }
        }
        if (!readers.isEmpty()) {
            ClientId reader = random.pick(readers);
            queries.all(random.pick(accounts)).forEach(query -> read(reader, Cashier.Ask.of(query), ledger));
            checkRetainedEvents(reader, ledger);
        }
        // These pages have every payment within the retention.
        List<Long> kept = List.copyOf(model.retention.kept.keySet());
        for (int i = 0; i < kept.size(); i += LedgerQueries.PAGE_PAYMENTS) {
            for (String asset : model.assets.defined.keySet()) {
                read(ClientId.AUTHORITY, new HopsAfter(kept.get(i) - 1).in(asset), ledger);
            }
        }
        model.closedPeriods.askAgain(ledger);
    }

    /** Only an account's holder and its party may receive its event. The period that ends now is closed, although payments go on. */
    void checkNewEvent(PostedInAnyAsset event, LedgerView ledger) {
        for (ClientId reader : readers(ledger)) {
            expect(
                    "the right to read an event",
                    model.reader(reader, ledger).seesInFull(event.account()),
                    ledger.state().mayRead(reader, ModelAccounts.topicOf(event)));
        }
        Optional<Instant> now = Optional.of(ledger.now());
        read(
                ClientId.AUTHORITY,
                random.below(4) == 0
                        ? new StatementOf(event.account(), 0, Optional.empty(), now)
                                .in(event.payment().asset())
                        : new BalanceAt(event.account(), ledger.now())
                                .in(event.payment().asset()),
                ledger);
    }

    private void read(ClientId reader, Query<?> query, LedgerView ledger) {
        model.followRequest(reader, NamedRequest.payloadOf(query), ledger.reply(reader, query), ledger);
    }

    /** A follower of all accounts gets exactly the events of those that it may see, also after their payments have left. */
    private void checkRetainedEvents(ClientId key, LedgerView ledger) {
        List<String> topics = Stream.of(Sent.class, Received.class, AssetSent.class, AssetReceived.class)
                .map(type -> ReadEvents.allSubjectsOf(RecordCodec.of(type).name()))
                .toList();
        List<Object> actual = new ArrayList<>();
        ReadEvents read = new ReadEvents(ReadEvents.Start.OLDEST, ReadEvents.Position.START, topics);
        ReadEvents.Page page;
        do {
            page = ledger.read(key, ReadEvents.nameFor(Ledger.NAME), read, ReadEvents.Page.class);
            page.events().forEach(event -> actual.add(List.of(event.topic(), event.body())));
            read = new ReadEvents(ReadEvents.Start.POSITION, page.position(), topics);
        } while (page.outcome() == ReadEvents.Outcome.MORE);
        ModelReader reader = model.reader(key, ledger);
        List<?> expected = model.accounts.events.stream()
                .filter(event -> reader.seesInFull(event.account()))
                .map(event -> List.of(
                        ModelAccounts.topicOf(event), RecordCodec.ofValue(event).encode(event)))
                .toList();
        expect("the retained events", expected, actual);
    }
}
