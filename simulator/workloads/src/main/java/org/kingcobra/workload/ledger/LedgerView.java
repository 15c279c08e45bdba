package org.kingcobra.workload.ledger;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.ClientRequests.PermitOf;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.util.DurationText;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.ChangeSetting;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.Hop;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerQueries.PaymentOf;
import org.kingcobra.mac.LedgerService;
import org.kingcobra.sim.internal.event.ExecutorOutput;

/** The real ledger between two operations. */
record LedgerView(GroupState state) {
    <R> Answer<R> ask(Query<R> query) {
        return ExecutorOutput.read(state, query);
    }

    <R> R read(Query<R> query) {
        return ask(query).orThrow();
    }

    Reply reply(ClientId reader, Query<?> query) {
        return state.read(reader, NamedRequest.TAG, NamedRequest.payloadOf(query));
    }

    /** Reads a query that every service has under its own name. */
    <R> R read(ClientId reader, String name, Object query, Class<R> answer) {
        NamedRequest named = new NamedRequest(name, RecordCodec.ofValue(query).encode(query));
        return Answer.of(state.read(reader, NamedRequest.TAG, named.encode()), RecordCodec.of(answer))
                .orThrow();
    }

    Duration retention() {
        return read(
                        ClientId.AUTHORITY,
                        Ledger.NAME + ChangeSetting.QUERY,
                        new ChangeSetting.ListSettings(),
                        ChangeSetting.Settings.class)
                .settings()
                .stream()
                .filter(setting -> setting.name().equals(Ledger.RETENTION_SETTING))
                .findFirst()
                .flatMap(setting -> DurationText.parse(setting.value().replace(ChangeSetting.TEST_PREFIX, "")))
                .orElseThrow();
    }

    /** A revoked client still belongs to its party. */
    Optional<String> partyOf(ClientId key) {
        return state.requester(key)
                .party()
                .or(() -> endedPermit(key).map(Permit::party).filter(party -> !party.isEmpty()));
    }

    boolean isRevoked(ClientId key) {
        return endedPermit(key).isPresent();
    }

    private Optional<Permit> endedPermit(ClientId key) {
        return key.isKeyless() || state.permits(key) ? Optional.empty() : permit(key);
    }

    Optional<Permit> permit(ClientId key) {
        return ask(new PermitOf(key)).value().flatMap(permit -> permit);
    }

    /** The payments of all assets, with their references. */
    List<Hop> hopsAfter(long payment) {
        return state.service(LedgerService.class).hopsAfter(payment, Asset.ANY);
    }

    long storedBytes() {
        return requireNonNull(state.storage().usage().get(Ledger.NAME)).bytes();
    }

    boolean keeps(long payment) {
        return ask(new PaymentOf(payment).in(Asset.ANY)).isDone();
    }

    Instant now() {
        return Instant.EPOCH.plus(state.agreedTimeMicros(), ChronoUnit.MICROS);
    }

    /** Whether a clock reading has left some due timers to the next one. */
    boolean hasBacklog() {
        return state.nextDueMicros() <= state.agreedTimeMicros();
    }
}
