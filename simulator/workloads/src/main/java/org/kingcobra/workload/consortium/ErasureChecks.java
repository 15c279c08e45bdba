package org.kingcobra.workload.consortium;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.sim.check.InvariantId.ERASURE;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.idempotency.IdempotencyService.ExecuteOnce;
import org.kingcobra.bft.idempotency.IdempotencyStatus;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.MalformedStateException;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.sim.internal.script.ScriptedReplica;

/**
 * Checks {@code erasure}: stores a secret in keys, values, an index, results, a proposal and a request id, and removes
 * it. After an erasure no file may have its bytes.
 */
final class ErasureChecks {
    private static final String SECRET = "Rumpelstiltskin";

    /** A stored key has each letter as the next one. */
    private static final String SECRET_AS_KEY = "Svnqfmtujmutljo";

    private static final String PREFIX = "person ";
    private static final long GRACE_MICROS = 30_000_000;
    private static final long CHECKPOINTS = 4;
    private static final ExecuteOnce OLD_REQUEST = underId("old", new PersonalDataService.Enroll(PREFIX, SECRET));
    private static final ExecuteOnce YOUNG_REQUEST =
            underId("young", new PersonalDataService.Enroll(PREFIX, "anonymous"));

    private final PartyTraffic business;
    private final Map<String, String> kept = new TreeMap<>();

    ErasureChecks(PartyTraffic business) {
        this.business = business;
    }

    private static ExecuteOnce underId(String id, PersonalDataService.Enroll request) {
        return new ExecuteOnce(id, NamedRequest.TAG, NamedRequest.payloadOf(request));
    }

    /** Few entries have the secret, so that no ordinary merge removes it. */
    void storeAndRemove(GroupDriver group) {
        List<Request<?>> writes = new ArrayList<>(List.of(OLD_REQUEST));
        List<Request<?>> removals = new ArrayList<>(List.of(new PersonalDataService.Strike(PREFIX)));
        for (int i = 20 + group.random.below(100); i >= 0; i--) {
            String id = PREFIX + i;
            kept.put(id, "name " + group.random.nextLong());
            writes.add(new PersonalDataService.Enroll(id, i % 32 == 0 ? SECRET : requireNonNull(kept.get(id))));
            if (i % 32 == 0) {
                removals.add(new PersonalDataService.Enroll(id, requireNonNull(kept.get(id))));
            } else if (i % 32 == 16) {
                writes.add(new PersonalDataService.Enroll(id + SECRET, SECRET));
                removals.add(new PersonalDataService.Strike(id + SECRET));
            }
        }
        group.order(List.of(group.sign(business.operator(group), Lists.transform(writes, RequestedOperation::of))));
        new ProposalDriver(group, business).decide(AuthorityCommands.request(OLD_REQUEST.payload()));
        // The old id keeps its retention of a day, so the erasure must still remove its outcome.
        new ProposalDriver(group, business).decide(SettingChecks.idRetention(Duration.ofDays(10)));
        group.advanceClocks(TimeUnit.HOURS.toMicros(26));
        // This key may send nothing more, so that only the erasure makes the group forget its results.
        Identity remover = business.keyOf(group.random.pick(business.honestParties(group)));
        group.order(List.of(group.sign(remover, Lists.transform(removals, RequestedOperation::of))));
        group.awaitRest();
        InvariantViolationException.unless(
                group.machines.stream()
                        .anyMatch(machine -> !filesWithSecret(machine).isEmpty()),
                ERASURE,
                "the search finds no secret before the erasure");
    }

    /** The parties order an erasure, and it runs for a few batches. */
    void begin(GroupDriver group) {
        order(group);
        group.advanceClocks(group.random.below(2) * GRACE_MICROS);
        IntStream.range(0, group.random.below(6)).forEach(_ -> group.advanceClocks(1));
    }

    private void order(GroupDriver group) {
        new ProposalDriver(group, business).decide(GroupAuthority::erase);
        InvariantViolationException.unless(isErasing(group), ERASURE, "an ordered erasure is not under way");
    }

    /** Runs a whole erasure. It takes the place of one that is under way, or that a recovery has ended. */
    void erase(GroupDriver group) throws IOException, InterruptedException, MalformedStateException {
        Identity operator = business.operator(group);
        IdempotencyService.Outcome young = group.call(operator, YOUNG_REQUEST);
        kept.put(PREFIX, "anonymous");
        order(group);
        group.advanceClocks(GRACE_MICROS);
        awaitEnd(group);
        for (ScriptedReplica machine : group.machines) {
            InvariantViolationException.unless(
                    filesWithSecret(machine).isEmpty(),
                    ERASURE,
                    "the replica of %s keeps erased data in %s",
                    machine.party,
                    filesWithSecret(machine));
        }
        requireClean(new BackupChecks(group).takeBackup(operator));
        InvariantViolationException.unless(
                group.call(operator, YOUNG_REQUEST).equals(young),
                ERASURE,
                "an erasure changes the outcome of a young request id");
        InvariantViolationException.unless(
                NamedRequest.answer(OLD_REQUEST, group.call(operator, RequestedOperation.of(OLD_REQUEST)))
                        .is(IdempotencyStatus.ID_TOO_OLD),
                ERASURE,
                "a request with an erased outcome is not refused");
        check(group);
    }

    /** An erasure must ask for its batches and its checkpoints, because an idle group makes none by itself. */
    private static void awaitEnd(GroupDriver group) {
        BatchExecutor executor = group.oracle.reference();
        long checkpointBatches = CHECKPOINTS * executor.state().rules().checkpointInterval();
        // A batch may have credit for the rewrite of only one range, so a larger state takes longer.
        long ranges = executor.state().mapUsage().stream().mapToLong(List::size).sum();
        long deadline = executor.state().sequence() + ranges + 2 * checkpointBatches;
        long lastForced = 0;
        while (isErasing(group)) {
            InvariantViolationException.unless(
                    executor.state().sequence() < deadline, ERASURE, "an erasure never ends");
            InvariantViolationException.unless(
                    executor.state().nextDueMicros() <= executor.state().agreedTimeMicros(),
                    ERASURE,
                    "an idle group would not continue its erasure");
            lastForced = executor.state().changedAt();
            group.advanceClocks(1);
        }
        long cleaned = executor.snapshot().erasedAt();
        InvariantViolationException.unless(
                cleaned < lastForced
                        && lastForced < cleaned + checkpointBatches
                        && cleaned + checkpointBatches <= executor.state().sequence(),
                ERASURE,
                "an erasure has cleaned the state in batch %s, and forces checkpoints up to batch %s",
                cleaned,
                lastForced);
    }

    /** It waits for all replicas, because one that lags may keep its old files for longer. */
    private static boolean isErasing(GroupDriver group) {
        group.awaitRest();
        Reply reply = group.machines
                .get(0)
                .state()
                .read(group.configuration().parties().firstKey(), AuthorityCommands.TAG, AuthorityCommands.erasure());
        return Answer.of(reply, RecordCodec.of(Boolean.class)).orThrow();
    }

    void check(GroupDriver group) {
        InvariantViolationException.unless(
                group.call(business.operator(group), new PersonalDataService.ListPeople(PREFIX))
                        .names()
                        .equals(kept),
                ERASURE,
                "an erasure has lost or revived an entry");
    }

    static void requireClean(Path file) throws IOException {
        InvariantViolationException.unless(
                !hasSecret(ByteString.copyFrom(Files.readAllBytes(file))),
                ERASURE,
                "a later backup or a shortened history has erased data");
    }

    private static Set<String> filesWithSecret(ScriptedReplica machine) {
        Map<String, ByteString> files = new TreeMap<>(machine.disk.retiredFiles());
        machine.disk.files().forEach(name -> files.putIfAbsent(name, machine.disk.read(name)));
        return Maps.filterValues(files, ErasureChecks::hasSecret).keySet();
    }

    private static boolean hasSecret(ByteString bytes) {
        return Stream.of(SECRET, SECRET_AS_KEY).anyMatch(bytes.toString(StandardCharsets.ISO_8859_1)::contains);
    }
}
