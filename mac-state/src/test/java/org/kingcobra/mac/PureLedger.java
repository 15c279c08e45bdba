package org.kingcobra.mac;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Ordered.Origin;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.internal.typed.Dispatcher;
import org.kingcobra.bft.internal.wire.EnvelopeBody;
import org.kingcobra.bft.internal.wire.SignedEnvelope;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.service.Services;
import org.kingcobra.bft.state.FrozenState;
import org.kingcobra.bft.state.Journal;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.state.StateImage;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.bft.testing.ServiceHarness;

/** A ledger without an executor: no signatures, so that a property can run a million operations. */
final class PureLedger {
    /** An envelope that holds only the group's id. */
    private static final ByteString ENVELOPE = SignedEnvelope.newBuilder()
            .setBody(EnvelopeBody.newBuilder()
                    .setGroup(ServiceHarness.groupId().bytes())
                    .build()
                    .toByteString())
            .build()
            .toByteString();

    private final List<Object> events = new ArrayList<>();
    private OptionalInt caller = OptionalInt.empty();
    private final Context alone = new Context() {
        @Override
        public OptionalInt caller() {
            return caller;
        }

        @Override
        public <S> S service(Class<S> type) {
            throw new IllegalStateException("nothing is mounted below the ledger");
        }

        @Override
        public void broadcast(Object event) {
            events.add(event);
        }

        @Override
        public void publish(String topic, ByteString payload) {}
    };

    final Journal journal;
    private final StateSpace space;
    private final LedgerConfiguration configuration;
    private final TransferRule.Factory rules;
    private final Dispatcher dispatcher;
    final LedgerService ledger;
    private long sequence;
    private long nowMicros;

    PureLedger(LedgerConfiguration configuration, TransferRule.Factory rules) {
        this(configuration, rules, Journal.PAGE_BYTES);
    }

    PureLedger(LedgerConfiguration configuration, TransferRule.Factory rules, int pageBytes) {
        journal = new Journal(pageBytes);
        space = new StateSpace(Ledger.NAME, journal);
        this.configuration = configuration;
        this.rules = rules;
        dispatcher = (Dispatcher) Services.define(space, service -> new LedgerService(configuration, service, rules));
        ledger = (LedgerService) dispatcher.implementation();
        space.enter(Mount.FIRST_VERSION, space.seal());
        journal.commit();
    }

    Reply execute(ClientId sender, ByteString transfer) {
        return execute(sender, new RequestedOperation(Ledger.TAG, transfer));
    }

    Reply execute(ClientId sender, Request<?> request) {
        return execute(sender, RequestedOperation.of(request));
    }

    Reply read(ByteString query) {
        return execute(Cast.MINT.id(), new RequestedOperation(NamedRequest.TAG, query));
    }

    private Reply apply(int service, Ordered command) {
        try {
            return service == Ledger.TAG
                    ? dispatcher.apply(command, alone)
                    : NamedRequest.decode(command.payload())
                            .filter(request -> dispatcher.handles(request.name()))
                            .map(request -> dispatcher.call(request, command, alone))
                            .orElse(Reply.refused(CoreStatus.UNKNOWN_REQUEST));
        } catch (RefusedException e) {
            return e.reply();
        }
    }

    Reply execute(ClientId sender, RequestedOperation operation) {
        int mark = journal.mark();
        Reply reply = apply(operation.service(), ordered(sender, operation.payload()));
        if (!reply.effective()) {
            journal.undoTo(mark);
        }
        journal.commit();
        return reply;
    }

    /** Sends a request as a service above would, within a command of this client. */
    Reply executeAsService(ClientId sender, Request<?> request) {
        caller = OptionalInt.of(Listener.TAG);
        Reply reply = execute(sender, request);
        caller = OptionalInt.empty();
        return reply;
    }

    private Ordered ordered(ClientId sender, ByteString command) {
        sequence++;
        OperationId operation = new OperationId(sender, sequence);
        return new Ordered(sequence, 0, operation, command, nowMicros, new Origin(ENVELOPE, 0));
    }

    void advanceTo(ClientId replica, long micros) {
        nowMicros = micros;
        Ordered reading = ordered(replica, ByteString.EMPTY);
        ledger.onClockReading(reading, alone);
        do {
            ledger.onTime(reading, alone);
        } while (ledger.nextDueMicros() <= micros);
        journal.commit();
    }

    List<Object> events() {
        return events;
    }

    long nowMicros() {
        return nowMicros;
    }

    Digest root() {
        return space.root();
    }

    /** The size of a snapshot, which has all state outside the tile store. */
    long stateBytes() {
        FrozenState frozen = new FrozenState(sequence, Digest.ZERO);
        space.addTo(frozen);
        return frozen.image().pages().stream()
                .mapToLong(page -> page.bytes().size())
                .sum();
    }

    /** Another ledger that starts from this one's snapshot. */
    PureLedger restored() {
        PureLedger copy = new PureLedger(configuration, rules, journal.pageBytes());
        try {
            FrozenState frozen = new FrozenState(sequence, Digest.ZERO);
            space.addTo(frozen);
            StateImage image = frozen.image();
            copy.space.restore(image.layout().get(0), image.pages().iterator());
        } catch (MalformedStateException e) {
            throw new AssertionError("a snapshot of our own must restore", e);
        }
        copy.journal.tiles().keepIn(journal.tiles().store());
        copy.sequence = sequence;
        copy.nowMicros = nowMicros;
        return copy;
    }
}
