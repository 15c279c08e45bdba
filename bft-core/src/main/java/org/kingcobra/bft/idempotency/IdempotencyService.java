package org.kingcobra.bft.idempotency;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Utf8;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.Namespace;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.Services;

/**
 * Executes a command of another service at most once for each request id, and remembers its outcome.
 * Operation numbers protect the retries of one instance. Request ids protect those of all instances of a key.
 * The command and its record are one atomic step, as in RIFL (Lee et al., SOSP 2015).
 *
 * <p>Ids belong to the signing key. Only keys that the authority permits have a history, so no stranger can shorten one.
 * Applications call {@link RequestIds}. The commands here are for gateways, which relay payloads.
 */
@Namespace(IdempotencyService.NAME)
public final class IdempotencyService {
    /** The tag of the service's mount. */
    public static final int TAG = 9;
    /** The name of the service's mount. */
    public static final String NAME = "idempotency";
    /** The most keys that may use request ids. */
    public static final int KEYS_MAX = 16;
    /** The number of ids that are remembered for each key. The oldest are forgotten first. */
    public static final int IDS_PER_KEY = 16_384;
    /** The most bytes of a note and a result together. A longer result is returned once and not kept. */
    public static final int OUTCOME_BYTES_MAX = 256;

    private static final int DELETIONS_PER_COMMAND = 2_048;

    /** More than it costs to record an outcome and to answer with the largest result. */
    private static final int RECORDING_STEPS_MAX = 1 << 17;

    /**
     * Executes a payload unless the id has an outcome. A refusal is not recorded: send {@link RecordRefusal} to make it final.
     *
     * @param note kept with the outcome
     * @param service {@link org.kingcobra.bft.NamedRequest#TAG}, or a tag below {@link #TAG}
     */
    public record ExecuteOnce(IdempotencyKey key, String note, int service, ByteString payload)
            implements Command<Outcome> {
        public ExecuteOnce {
            checkNote(note);
        }
    }

    /** Records a refusal unless the id has an outcome. No later attempt takes effect. */
    public record RecordRefusal(IdempotencyKey key, String note, Reply refusal) implements Command<Outcome> {
        public RecordRefusal {
            checkNote(note);
        }
    }

    /** The authority lets a key use ids. It is safe to repeat. */
    public record PermitIds(ClientId key) implements Command<Done> {}

    /** The authority ends a permit, and deletes a part of the key's history. Repeat it until it answers true. */
    public record RevokeIds(ClientId key) implements Command<Boolean> {}

    /**
     * The outcome of a request.
     *
     * @param operation the attempt that is answered, which may be a repeat
     * @param isRecorded false for a refusal that a later attempt may overturn
     * @param isResultDropped whether the reply lacks its result, because that was too long to keep
     */
    public record Outcome(
            OperationId operation, String note, Reply reply, boolean isRecorded, boolean isResultDropped) {}

    private record History(long recorded, long forgottenUntilMicros, boolean isRevoked) {}

    private record Id(ClientId key, Digest ofText) {}

    private record Recorded(Digest fingerprint, String note, Reply reply, boolean isResultDropped) {
        static Recorded of(Digest fingerprint, Outcome outcome) {
            Reply reply = outcome.reply();
            boolean fits = Utf8.encodedLength(outcome.note()) + reply.result().size() <= OUTCOME_BYTES_MAX;
            ByteString kept = fits ? ByteString.copyFrom(reply.result().asReadOnlyByteBuffer()) : ByteString.EMPTY;
            return new Recorded(fingerprint, outcome.note(), new Reply(reply.effective(), reply.status(), kept), !fits);
        }

        Outcome answerTo(OperationId repeat) {
            return new Outcome(repeat, note, reply, true, isResultDropped);
        }
    }

    private record Position(ClientId key, long number) {}

    private record Arrival(Digest ofText, long atMicros) {}

    private final Definition service;
    private final int idsPerKey;
    private final ServiceMap<ClientId, History> histories;
    private final ServiceMap<Id, Recorded> outcomes;
    /** Each key's ids, oldest first. */
    private final ServiceMap<Position, Arrival> arrivals;
    /** When a history was last deleted. A key that is permitted later may have been its owner. */
    private final ServiceCell<Long> revokedMicros;

    /** It is false between two commands, and so no part of the state. */
    private boolean isForwarding;

    private IdempotencyService(Definition service, ClientId authority, List<ClientId> permitted, int idsPerKey) {
        this.service = service;
        this.idsPerKey = idsPerKey;
        service.capacity(Long.MAX_VALUE); // The limits on keys and ids bound the state.
        histories = service.map("histories", ClientId.class, History.class);
        outcomes = service.map("outcomes", Id.class, Recorded.class);
        arrivals = service.map("arrivals", Position.class, Arrival.class);
        revokedMicros = service.cell("revoked", Long.class, 0L);
        permitted.forEach(key -> histories.put(key, new History(0, 0, false)));

        Definition outermost = service.guardedBy(call -> call.require(!isForwarding, IdempotencyStatus.NESTED_ID));
        outermost.command(ExecuteOnce.class, (c, call) -> once(c.key(), call, () -> forward(c, call)));
        outermost.command(
                RecordRefusal.class,
                (c, call) -> once(
                        c.key(),
                        call,
                        () -> new Outcome(call.ordered().operation(), c.note(), c.refusal(), true, false)));
        Definition ofAuthority = outermost.guardedBy(
                call -> call.require(call.client().equals(authority), IdempotencyStatus.NOT_THE_ID_AUTHORITY));
        ofAuthority.action(PermitIds.class, (c, call) -> permit(c.key(), call));
        ofAuthority.command(RevokeIds.class, (c, call) -> revoke(c.key(), call));
    }

    /**
     * Mounts the service. It reaches every typed service, and others with lower tags.
     *
     * @param permitted at most {@value #KEYS_MAX} keys that may use ids from the start
     */
    public static Mount mount(ClientId authority, List<ClientId> permitted) {
        return mount(authority, permitted, IDS_PER_KEY);
    }

    /**
     * As {@link #mount(ClientId, List)}, with a shorter history: 1 to {@value #IDS_PER_KEY} ids for each key.
     *
     * @throws IllegalArgumentException if there are more than {@value #KEYS_MAX} keys, or the number of ids is out of
     *     range
     */
    public static Mount mount(ClientId authority, List<ClientId> permitted, int idsPerKey) {
        checkArgument(permitted.size() <= KEYS_MAX, "expected at most %s keys, got %s", KEYS_MAX, permitted.size());
        checkArgument(
                idsPerKey >= 1 && idsPerKey <= IDS_PER_KEY, "expected 1 to %s ids, got %s", IDS_PER_KEY, idsPerKey);
        List<ClientId> keys = List.copyOf(permitted);
        return Services.mount(TAG, NAME, service -> new IdempotencyService(service, authority, keys, idsPerKey));
    }

    private static void checkNote(String note) {
        checkArgument(
                Utf8.encodedLength(note) <= OUTCOME_BYTES_MAX,
                "expected a note of at most %s bytes",
                OUTCOME_BYTES_MAX);
    }

    private Outcome once(IdempotencyKey key, Invocation call, Supplier<Outcome> attempt) {
        History history = histories.require(call.client(), IdempotencyStatus.IDS_NOT_PERMITTED);
        call.require(!history.isRevoked(), IdempotencyStatus.IDS_NOT_PERMITTED);
        Id id = new Id(call.client(), Digest.of(ByteString.copyFromUtf8(key.id())));
        Optional<Recorded> earlier = outcomes.get(id);
        if (earlier.isPresent()) {
            call.require(
                    earlier.get().fingerprint().equals(key.fingerprint()),
                    IdempotencyStatus.ID_USED_FOR_ANOTHER_REQUEST);
            return earlier.get().answerTo(call.ordered().operation());
        }
        call.require(
                key.firstSentMicros() <= 0 || key.firstSentMicros() > history.forgottenUntilMicros(),
                IdempotencyStatus.ID_TOO_OLD);
        Outcome outcome = attempt.get();
        if (outcome.isRecorded()) {
            outcomes.put(id, Recorded.of(key.fingerprint(), outcome));
            arrivals.put(new Position(id.key(), history.recorded()), new Arrival(id.ofText(), call.nowMicros()));
            histories.put(id.key(), new History(history.recorded() + 1, forgetOldest(id.key(), history), false));
        }
        return outcome;
    }

    /** Nothing can undo a {@code StateMachine}'s command. So the work for its record must be left before it runs. */
    private Outcome forward(ExecuteOnce command, Invocation call) {
        service.spend(RECORDING_STEPS_MAX);
        service.space().work().count(-RECORDING_STEPS_MAX);
        isForwarding = true;
        try {
            Reply reply = call.context().forward(command.service(), command.payload());
            return new Outcome(call.ordered().operation(), command.note(), reply, reply.effective(), false);
        } finally {
            isForwarding = false;
        }
    }

    /** Drops the oldest id of a full history. Returns the time until which ids are forgotten. */
    private long forgetOldest(ClientId key, History history) {
        long oldest = history.recorded() - idsPerKey;
        if (oldest < 0) {
            return history.forgottenUntilMicros();
        }
        // It takes the time of a later id: after an idle period, agreed time lags until the next clock reading.
        long untilMicros = arrivals.get(new Position(key, oldest + idsPerKey / 16))
                .orElseThrow()
                .atMicros();
        forget(new Position(key, oldest));
        return untilMicros;
    }

    private void forget(Position position) {
        outcomes.remove(
                new Id(position.key(), arrivals.remove(position).orElseThrow().ofText()));
    }

    private void permit(ClientId key, Invocation call) {
        Optional<History> history = histories.get(key);
        call.require(history.filter(History::isRevoked).isEmpty(), IdempotencyStatus.HISTORY_PARTLY_DELETED);
        if (history.isEmpty()) {
            call.require(histories.size() < KEYS_MAX, IdempotencyStatus.TOO_MANY_KEYS_WITH_IDS);
            histories.put(key, new History(0, revokedMicros.get(), false));
        }
    }

    private boolean revoke(ClientId key, Invocation call) {
        arrivals.withPrefix(key).keys().limit(DELETIONS_PER_COMMAND).toList().forEach(this::forget);
        if (!arrivals.withPrefix(key).isEmpty()) {
            histories.put(key, new History(0, 0, true));
            return false;
        }
        histories.remove(key);
        revokedMicros.set(call.nowMicros());
        return true;
    }
}
