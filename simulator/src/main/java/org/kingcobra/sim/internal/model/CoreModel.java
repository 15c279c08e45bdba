package org.kingcobra.sim.internal.model;

import static org.kingcobra.sim.check.InvariantId.CORE_RULES;
import static org.kingcobra.sim.internal.model.CoreRefusal.require;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.TextFormat;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.admin.ClientRequests.DropPermits;
import org.kingcobra.bft.admin.ClientRequests.RevokeClient;
import org.kingcobra.bft.admin.Permit;
import org.kingcobra.bft.internal.bytes.BoundedProtoParser;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.BatchOutcome;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.util.wire.CoreCommandProto;
import org.kingcobra.bft.internal.util.wire.RecallProto;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.ChangeSetting;
import org.kingcobra.bft.service.ChangeSetting.ActiveSetting;
import org.kingcobra.bft.status.FaultRecord;
import org.kingcobra.sim.check.InvariantId;
import org.kingcobra.sim.internal.event.Model;

/**
 * Predicts the reply to each core command, and the group's own state after each batch. Each command first passes all
 * its guards, and only then changes the state, so the model needs no journal.
 */
public final class CoreModel implements Model.Clients {
    /** The invariant that a difference from this model violates. */
    public static final InvariantId INVARIANT = CORE_RULES;

    /** The name under which the group offers its own settings. */
    public static final String CORE = "host";

    /**
     * A core command in its place in the order.
     *
     * @param firstNumber the number of the first operation in its envelope
     * @param isLatest whether no operation of its instance with a higher number was executed before
     * @param isAtFloor whether all lower numbers of its instance have expired
     * @param nowMicros agreed time
     */
    public record Step(
            long sequence, ClientId sender, long firstNumber, boolean isLatest, boolean isAtFloor, long nowMicros) {}

    /**
     * The reply that a command must have.
     *
     * @param result empty if the model does not know it, such as the words of a refusal
     */
    public record Prediction(CoreStatus status, Optional<ByteString> result, Optional<CoreRefusal> refusal) {
        private static final Prediction DONE = done(ByteString.EMPTY);

        private static Prediction done(ByteString result) {
            return new Prediction(CoreStatus.DONE, Optional.of(result), Optional.empty());
        }

        public boolean matches(Reply reply) {
            return reply.is(status)
                    && reply.effective() == refusal.isEmpty()
                    && result.map(reply.result()::equals).orElse(true);
        }

        @Override
        public String toString() {
            return status
                    + refusal.map(reason -> " for " + reason).orElse("")
                    + result.filter(bytes -> !bytes.isEmpty())
                            .map(bytes -> " '" + TextFormat.escapeBytes(bytes) + "'")
                            .orElse("");
        }
    }

    private final ModelMembers members;
    private final ModelAuthority authority;
    private final ModelEvidence evidence;
    private final ModelConvictions convictions;
    private final ModelVersions versions;
    private final ModelSettings settings;
    private final ModelReleases releases;
    private final Set<CoreRefusal> fired = EnumSet.noneOf(CoreRefusal.class);
    /** The kinds of commands that each key has had its turn for in this batch. */
    private final Map<ClientId, Set<CoreCommandProto.CommandCase>> turns = new TreeMap<>();

    private boolean hasChanged = true;

    /**
     * A model of a group at its genesis.
     *
     * @param keys verifies signatures, and names the genesis and the history
     * @param listsClients whether a single owner's genesis lists the clients
     */
    public CoreModel(Supplier<Membership> keys, ExecutionLimits rules, boolean listsClients, ModelReleases releases) {
        this.releases = releases;
        this.members = new ModelMembers(keys.get(), rules);
        this.authority = new ModelAuthority(members, listsClients);
        this.evidence = new ModelEvidence(keys, members, rules);
        this.convictions = new ModelConvictions(members);
        this.versions = new ModelVersions(members);
        this.settings = new ModelSettings(
                members,
                rules,
                releases.first(),
                key -> authority.isSuspended(key)
                        || convictions.convictedMembers().contains(key));
    }

    /** The refusals that the model has predicted so far. */
    public Set<CoreRefusal> fired() {
        return fired;
    }

    /** The version of a service in the present batch; 0 if it is not active. */
    public int version(int tag) {
        return versions.running(tag);
    }

    /** Whether the client policy admits this key now. */
    public boolean serves(ClientId key) {
        return authority.serves(key);
    }

    @Override
    public boolean needPermits() {
        return authority.isRestricted();
    }

    @Override
    public Optional<Permit> permitOf(ClientId key) {
        return members.permits.find(key).filter(permit -> permit.state() == Permit.State.PERMITTED);
    }

    /** Whether the key's party is suspended now. */
    public boolean isSuspended(ClientId key) {
        return authority.isSuspended(key);
    }

    /** The model of clients and their keys. The caller must not change it. */
    public ModelPermits permits() {
        return members.permits;
    }

    /** A suspended party may still govern, list and revoke, with the first operation of an envelope. */
    public static boolean survivesSuspension(RequestedOperation operation, int index) {
        Request<?> request = clientRequestIn(operation).orElse(null);
        return index == 0
                && (operation.service() == CoreRequests.TAG
                        || request instanceof RevokeClient
                        || request instanceof DropPermits
                        || request instanceof Query);
    }

    /** The operation's request, if it is about clients. */
    public static Optional<Request<?>> clientRequestIn(RequestedOperation operation) {
        return operation.service() == NamedRequest.TAG ? ModelPermits.requestIn(operation.payload()) : Optional.empty();
    }

    /** Whether the operation passes any client policy: it is a recall, or a replica keeps the group running with it. */
    public boolean isDuty(long sequence, ClientId sender, RequestedOperation operation) {
        CoreCommandProto command = parse(operation.payload());
        return isOfReplicas(operation)
                && (command.hasRecall()
                        || (members.at(sequence).replicaIdOf(sender) >= 0
                                && !command.hasAccuse()
                                && !command.hasChangeSetting()));
    }

    /** Whether a replica's key may sign this operation. */
    public static boolean isOfReplicas(RequestedOperation operation) {
        return operation.service() == CoreRequests.TAG
                && switch (parse(operation.payload()).getCommandCase()) {
                    case CLOCK_READING,
                            REJOIN,
                            ENDORSE,
                            ANNOUNCE,
                            STARTED,
                            CHECKPOINT,
                            ACCUSE,
                            CONFIRM_CONVICTED,
                            TAKE_OVER,
                            CHANGE_SETTING,
                            RECALL -> true;
                    default -> false;
                };
    }

    /** The command, or one without content if the bytes are none. */
    public static CoreCommandProto parse(ByteString payload) {
        try {
            return CoreCommandProto.parseFrom(
                    BoundedProtoParser.bounded(CoreCommandProto.getDefaultInstance(), payload));
        } catch (InvalidProtocolBufferException e) {
            return CoreCommandProto.getDefaultInstance();
        }
    }

    /** The reply to a client that the policy does not admit. */
    public Prediction notServed() {
        return refused(CoreRefusal.CLIENT_IS_NOT_SERVED);
    }

    /** The refusal of a viewer's operation that is no question. */
    public Optional<Prediction> readOnly(ClientId key, RequestedOperation operation) {
        return permits().refusesViewer(key, operation)
                ? Optional.of(refused(CoreRefusal.COMMAND_OF_A_VIEWER))
                : Optional.empty();
    }

    /** The refusal of a service's or the authority's command, unless its deadline lies within the next ten minutes. */
    public Optional<Prediction> untimely(long deadlineMicros, RequestedOperation operation, long nowMicros) {
        if (operation.service() == CoreRequests.TAG
                && !parse(operation.payload()).hasAuthority()) {
            return Optional.empty();
        } else if (deadlineMicros < nowMicros) {
            return Optional.of(refused(CoreRefusal.ENVELOPE_AFTER_ITS_DEADLINE));
        }
        return deadlineMicros - nowMicros > TimeUnit.MINUTES.toMicros(10)
                ? Optional.of(refused(CoreRefusal.ENVELOPE_LIVES_TOO_LONG))
                : Optional.empty();
    }

    /** The party for which a key acts; empty for none. */
    public String partyOf(ClientId key) {
        return authority.partyOf(key);
    }

    private Prediction refused(CoreRefusal refusal) {
        fired.add(refusal);
        return new Prediction(refusal.status(), Optional.empty(), Optional.of(refusal));
    }

    /** Executes a command. The result is empty if a service decides the reply. */
    public Optional<Prediction> apply(Step step, CoreCommandProto command) {
        hasChanged |= !command.hasClockReading() && !command.hasRead();
        try {
            return Optional.ofNullable(predict(step, command));
        } catch (CoreRefusal.BrokenRule broken) {
            return Optional.of(refused(broken.refusal));
        }
    }

    /** Executes or proposes a request about clients. */
    public Prediction apply(Step step, Request<?> request) {
        AuthorityCommandProto proposal = AuthorityCommandProto.newBuilder()
                .setConfiguration(members.newest().number())
                .setRequest(NamedRequest.payloadOf(request))
                .build();
        try {
            return permits().needsApprovals(step.sender(), request)
                    ? govern(step, proposal)
                    : Prediction.done(permits().apply(step.sender(), request, step.sequence()));
        } catch (CoreRefusal.BrokenRule broken) {
            return refused(broken.refusal);
        }
    }

    private @Nullable Prediction predict(Step step, CoreCommandProto command) {
        Configuration current = members.at(step.sequence());
        switch (command.getCommandCase()) {
            case CLOCK_READING -> {
                require(current.replicaIdOf(step.sender()) >= 0, CoreRefusal.READING_OF_NO_MEMBER);
                require(step.isLatest(), CoreRefusal.READING_OVERTAKEN);
                require(takesTurn(step, command), CoreRefusal.SECOND_READING_IN_A_BATCH);
                convictions.attendance.heard(step, current);
            }
            case CHECKPOINT ->
                require(current.votes(current.replicaIdOf(step.sender())), CoreRefusal.CHECKPOINT_OF_NO_VOTER);
            case STARTED -> require(current.replicaIdOf(step.sender()) >= 0, CoreRefusal.START_OF_NO_MEMBER);
            case RECALL -> require(isWellFormed(command.getRecall(), step.firstNumber()), CoreRefusal.RECALL_MALFORMED);
            case REJOIN -> members.rejoin(step, command.getRejoin().getNonce());
            case ENDORSE -> {
                require(takesTurn(step, command), CoreRefusal.SECOND_ENDORSEMENT_IN_A_BATCH);
                members.endorse(step, command.getEndorse());
            }
            case ANNOUNCE -> {
                require(members.isMember(step.sender()), CoreRefusal.ANNOUNCEMENT_OF_NO_MEMBER);
                require(step.isLatest(), CoreRefusal.ANNOUNCEMENT_OVERTAKEN);
                require(takesTurn(step, command), CoreRefusal.SECOND_ANNOUNCEMENT_IN_A_BATCH);
                versions.announce(
                        step.sender(),
                        command.getAnnounce().toBuilder()
                                .clearStorableMebibytes()
                                .clearJavaRelease()
                                .build());
                settings.announce(step.sender(), command.getAnnounce());
            }
            case REPORT_FALSE_READ ->
                require(
                        command.getReportFalseRead().size() == ClientId.BYTES
                                && members.isMember(new ClientId(command.getReportFalseRead())),
                        CoreRefusal
                                .ACCUSED_HAS_LEFT); // No later prediction depends on a report, so it may harm nobody.
            case CONFIRM_CONVICTED -> convictions.confirm(step, command.getConfirmConvicted());
            case COMMAND_NOT_SET -> throw new CoreRefusal.BrokenRule(CoreRefusal.NO_CORE_COMMAND);
            default -> {
                return predictResult(step, command);
            }
        }
        return Prediction.DONE;
    }

    private @Nullable Prediction predictResult(Step step, CoreCommandProto command) {
        return switch (command.getCommandCase()) {
            case AUTHORITY -> {
                AuthorityCommandProto approval = command.getAuthority();
                boolean isOfService = approval.hasRequest()
                        && ModelPermits.requestIn(approval.getRequest()).isEmpty()
                        && releaseOrderIn(approval).isEmpty();
                yield isOfService ? null : govern(step, approval);
            }
            case ACCUSE ->
                Prediction.done(Codec.LONG.encode(convictions.convict(step, evidence.judge(command.getAccuse()))));
            case TAKE_OVER -> {
                convictions.takeOver(step, command.getTakeOver());
                yield proposed();
            }
            case CHANGE_SETTING ->
                settings.vote(step, command.getChangeSetting())
                        ? Prediction.DONE
                        : new Prediction(CoreStatus.APPROVAL_RECORDED, Optional.empty(), Optional.empty());
            case MEMBERSHIP_STATUS -> Prediction.done(Configuration.CODEC.encode(members.at(step.sequence())));
            case FAULT_RECORD ->
                Prediction.done(RecordCodec.of(FaultRecord.class).encode(convictions.record()));
            case EVIDENCE_OF -> Prediction.done(convictions.evidence(command.getEvidenceOf()));
            case LINKS_AFTER -> new Prediction(CoreStatus.DONE, Optional.empty(), Optional.empty());
            default -> null;
        };
    }

    private static boolean isWellFormed(RecallProto recall, long firstNumber) {
        return recall.getFirstOperation() >= 1
                && recall.getOperations() >= 1
                && recall.getOperations() <= Limits.ENVELOPE_OPERATIONS_MAX
                && recall.getFirstOperation() <= firstNumber - recall.getOperations();
    }

    private Prediction proposed() {
        return Prediction.done(Codec.LONG.encode(members.newest().number() + 1));
    }

    private boolean takesTurn(Step step, CoreCommandProto command) {
        return turns.computeIfAbsent(step.sender(), _ -> EnumSet.noneOf(CoreCommandProto.CommandCase.class))
                .add(command.getCommandCase());
    }

    private Prediction govern(Step step, AuthorityCommandProto command) {
        Optional<ByteString> outcome = authority.outcome(step.sender(), command);
        if (outcome.isPresent()) {
            fired.add(CoreRefusal.LATE_APPROVAL);
            return new Prediction(CoreStatus.DONE, outcome, Optional.of(CoreRefusal.LATE_APPROVAL));
        }
        return authority
                .approve(step, command, () -> check(step, command))
                .map(Prediction::done)
                .orElse(new Prediction(CoreStatus.APPROVAL_RECORDED, Optional.empty(), Optional.empty()));
    }

    private Optional<ChangeSetting> releaseOrderIn(AuthorityCommandProto command) {
        return NamedRequest.decode(command.getRequest())
                .filter(named -> named.name().equals(CORE + ChangeSetting.COMMAND))
                .flatMap(named -> RecordCodec.of(ChangeSetting.class).tryDecode(named.body()))
                .filter(change -> settings.isRelease(change.name()));
    }

    private Supplier<ByteString> check(Step step, AuthorityCommandProto command) {
        Optional<ChangeSetting> order = releaseOrderIn(command);
        if (order.isPresent()) {
            Runnable effect =
                    settings.orderRelease(order.get().name(), order.get().value());
            return () -> {
                effect.run();
                return RecordCodec.of(ActiveSetting.class)
                        .encode(new ActiveSetting(
                                CORE, order.get().name(), order.get().value()));
            };
        } else if (command.hasRequest()) {
            Request<?> request = ModelPermits.requestIn(command.getRequest()).orElseThrow();
            return () -> permits().apply(ClientId.AUTHORITY, request, step.sequence());
        }
        Runnable effect = effectOf(step, command);
        Prediction done = command.hasAuthority() || command.hasReconfigure() ? proposed() : Prediction.DONE;
        return () -> {
            effect.run();
            return done.result().orElseThrow();
        };
    }

    private Runnable effectOf(Step step, AuthorityCommandProto command) {
        return switch (command.getCommandCase()) {
            case RECONFIGURE -> members.reconfigure(command.getReconfigure());
            case AUTHORITY -> {
                ByteString own = step.sender().key();
                boolean leaves = members.newest().parties().isEmpty()
                        && !command.getAuthority().getKeysList().contains(own);
                yield both(
                        members.transfer(command), leaves, () -> permits().keepServing(step.sender(), step.sequence()));
            }
            case CLIENT_POLICY -> authority.serve(command.getClientPolicy());
            case UPGRADE -> versions.order(command.getUpgrade(), step.sequence());
            case LIFT -> convictions.lift(step, command.getLift());
            case SUSPEND -> authority.setSuspended(command.getSuspend(), /* suspends= */ true);
            case LIFT_SUSPENSION -> authority.setSuspended(command.getLiftSuspension(), /* suspends= */ false);
            case ERASE -> () -> {}; // The model of the client table forgets the results.
            case RESUME -> convictions::resume;
            default -> throw new CoreRefusal.BrokenRule(CoreRefusal.APPROVAL_OF_NOTHING);
        };
    }

    private static Runnable both(Runnable first, boolean hasSecond, Runnable second) {
        return () -> {
            first.run();
            if (hasSecond) {
                second.run();
            }
        };
    }

    /** Begins a batch, and returns the release of KingCobra on which it must run. */
    public long beginBatch(long sequence) {
        if (settings.beginBatch(sequence)) {
            hasChanged = true;
            versions.enterRelease(releases.standardServices().apply(settings.release()), sequence);
        }
        return settings.release();
    }

    /** Ends a batch. */
    public void endBatch(BatchOutcome batch) {
        long sequence = batch.sequence();
        turns.clear();
        evidence.executed(batch);
        if (members.configurationBeginsAt(sequence)) {
            convictions.count();
        }
        members.skip(convictions.toSkip(), sequence);
        versions.endBatch(sequence);
        hasChanged |= members.isChanging(sequence - 1);
    }

    /** The first difference from an executor after the same batch. It looks only if a command may have made one. */
    public Optional<String> differenceFrom(BatchExecutor executor) {
        FirstDifference found = new FirstDifference();
        if (hasChanged) {
            hasChanged = false;
            members.compare(executor.state(), found);
            convictions.compare(executor.state(), found);
            versions.compare(executor, settings::hasAnnouncedHeap, found);
            settings.compare(executor, found);
        }
        return found.first();
    }
}
