package org.kingcobra.bft.internal.execution;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.bft.service.ChangeSetting.JAVA_RELEASE;
import static org.kingcobra.bft.service.ChangeSetting.RELEASE;
import static org.kingcobra.bft.service.ChangeSetting.STORAGE_WEIGHTS;
import static org.kingcobra.bft.service.ChangeSetting.STORED_MEBIBYTES_MAX;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.internal.execution.governance.JavaRelease;
import org.kingcobra.bft.internal.execution.governance.ReleaseSwitch;
import org.kingcobra.bft.internal.execution.governance.Shares;
import org.kingcobra.bft.internal.execution.governance.StorageLimit;
import org.kingcobra.bft.internal.execution.typed.ListLateWork;
import org.kingcobra.bft.internal.execution.typed.RequestTarget;
import org.kingcobra.bft.internal.execution.untyped.Context;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.ChangeSetting;
import org.kingcobra.bft.service.ChangeSetting.ActiveSetting;
import org.kingcobra.bft.status.Breaker;

/**
 * The typed requests of the executor itself. It answers {@link ListLateWork}, and offers the {@link StorageLimit}, the weights of the
 * {@link Shares}, the {@link JavaRelease}, the {@link ReleaseSwitch} and the lift of circuit breakers as group settings, through the same two requests as a service offers its settings. It passes the requests about clients to the
 * {@link PermitService}.
 */
final class CoreSettings implements RequestTarget {
    private static final String COMMAND = CoreState.NAME + ChangeSetting.COMMAND;
    private static final String QUERY = CoreState.NAME + ChangeSetting.QUERY;
    private static final String LATE_WORK = RecordCodec.of(ListLateWork.class).name();

    private final PermitService clients;
    private final CoreState state;
    private final boolean hasAuthority;
    private final Supplier<ListLateWork.Listing> lateWork;

    CoreSettings(
            CoreState state, boolean hasAuthority, Supplier<ListLateWork.Listing> lateWork, PermitService clients) {
        this.clients = clients;
        this.state = state;
        this.hasAuthority = hasAuthority;
        this.lateWork = lateWork;
    }

    @Override
    public boolean handles(String name) {
        return clients.handlers().handles(name)
                || name.equals(LATE_WORK)
                || ((name.equals(COMMAND) || name.equals(QUERY)) && hasSettings());
    }

    @Override
    public boolean hasSetting(String name) {
        return values().containsKey(name);
    }

    private boolean isAboutClients(NamedRequest request) {
        return clients.handlers().handles(request.name());
    }

    private boolean hasSettings() {
        return hasLimit() || state.parties.partyCount() > 0 || state.breakers.lastOpenedAt() > 0;
    }

    private boolean hasLimit() {
        return state.storageLimit.bytesMax() < Long.MAX_VALUE;
    }

    /** Without an authority, no client can send the command. */
    @Override
    public void describe(ApiSchema.Builder schema) {
        clients.handlers().describe(schema);
        if (hasAuthority && hasSettings()) {
            schema.add(COMMAND, entry(ApiSchema.Kind.COMMAND, ChangeSetting.class, ActiveSetting.class));
            schema.add(
                    QUERY, entry(ApiSchema.Kind.QUERY, ChangeSetting.ListSettings.class, ChangeSetting.Settings.class));
        }
    }

    private static ApiSchema.Builder.Added entry(ApiSchema.Kind kind, Class<?> request, Class<?> answer) {
        return new ApiSchema.Builder.Added(
                CoreState.NAME, kind, 1, RecordCodec.of(request), Optional.of(RecordCodec.of(answer)));
    }

    @Override
    public Reply call(NamedRequest request, Ordered command, Context context) {
        if (isAboutClients(request)) {
            return clients.call(request, command, context);
        } else if (!request.name().equals(COMMAND)) {
            return list(request);
        } else if (!command.client().equals(ClientId.AUTHORITY)) {
            return context.propose(request.encode());
        }
        ChangeSetting change = decode(request);
        if (change.name().equals(JAVA_RELEASE)) {
            state.javaRelease.set(numberOf(change));
        } else if (change.name().equals(RELEASE)) {
            state.release.order(numberOf(change));
        } else if (change.name().equals(Breaker.LIFT_SETTING)) {
            state.breakers.liftUpTo(numberOf(change));
        } else if (change.name().equals(STORAGE_WEIGHTS)) {
            state.shares.setWeights(change.value());
        } else {
            state.storageLimit.raiseTo(numberOf(change));
        }
        return Reply.done(RecordCodec.of(ActiveSetting.class).encode(current(change.name())));
    }

    @Override
    public Reply ask(NamedRequest query, Requester reader) {
        if (isAboutClients(query)) {
            return clients.handlers().ask(query, reader);
        }
        return query.name().equals(COMMAND)
                ? Reply.refused(CoreStatus.NOT_READABLE, CoreReason.NOT_A_QUERY.with(query.name()))
                : list(query);
    }

    private Reply list(NamedRequest query) {
        if (query.name().equals(LATE_WORK)) {
            return Reply.done(RecordCodec.of(ListLateWork.Listing.class).encode(lateWork.get()));
        }
        List<ActiveSetting> all = values().keySet().stream().map(this::current).toList();
        return Reply.done(RecordCodec.of(ChangeSetting.Settings.class).encode(new ChangeSetting.Settings(all)));
    }

    private Map<String, String> values() {
        Map<String, String> values = new TreeMap<>();
        if (hasLimit()) {
            values.put(STORED_MEBIBYTES_MAX, Long.toString(state.storageLimit.bytesMax() >> 20));
        }
        if (hasLimit() && state.javaRelease.get() != 0) {
            values.put(JAVA_RELEASE, Long.toString(state.javaRelease.get()));
            values.put(RELEASE, Long.toString(state.release.wanted()));
        }
        if (state.parties.partyCount() > 0) {
            values.put(STORAGE_WEIGHTS, state.shares.weights());
        }
        if (state.breakers.lastOpenedAt() > 0) {
            values.put(Breaker.LIFT_SETTING, Long.toString(state.breakers.liftedUpTo()));
        }
        return values;
    }

    private ActiveSetting current(String name) {
        return new ActiveSetting(CoreState.NAME, name, requireNonNull(values().get(name)));
    }

    @Override
    public void check(NamedRequest request) {
        if (isAboutClients(request)) {
            clients.handlers().check(request);
        } else if (request.name().equals(COMMAND)) {
            ChangeSetting change = decode(request);
            if (change.name().equals(STORAGE_WEIGHTS)) {
                state.shares.parseWeights(change.value());
                return;
            }
            long number = numberOf(change);
            if (change.name().equals(STORED_MEBIBYTES_MAX)) {
                state.storageLimit.check(number);
            }
        }
    }

    private ChangeSetting decode(NamedRequest request) {
        ChangeSetting change = RecordCodec.of(ChangeSetting.class)
                .tryDecode(request.body())
                .orElseThrow(() -> new RefusedException(
                        CoreStatus.MALFORMED_COMMAND, CoreReason.INVALID_REQUEST.with(COMMAND, 1, CoreState.NAME)));
        RefusedException.unless(
                values().containsKey(change.name()),
                CoreStatus.MALFORMED_COMMAND,
                CoreReason.NO_SUCH_SETTING.with(String.join(", ", values().keySet())));
        return change;
    }

    private long numberOf(ChangeSetting change) {
        if (change.name().equals(Breaker.LIFT_SETTING)) {
            return ChangeSetting.wholeNumber(1, state.breakers.lastOpenedAt()).apply(change.value());
        } else if (change.name().equals(RELEASE)) {
            long last = state.release.last();
            return ChangeSetting.wholeNumber(last, last + ReleaseSwitch.STEP_MAX)
                    .apply(change.value());
        }
        return change.name().equals(JAVA_RELEASE)
                ? ChangeSetting.wholeNumber(
                                JavaRelease.OLDEST,
                                JavaRelease.newestAt(state.time.get().nowMicros()))
                        .apply(change.value())
                : ChangeSetting.wholeNumber(1, Integer.MAX_VALUE).apply(change.value());
    }

    /** Its requests have no constructor that could reject them. */
    @Override
    public Reply explain(NamedRequest request) {
        return Reply.DONE;
    }

    @Override
    public Reply apply(Ordered command, Context context) {
        return Reply.malformed(CoreReason.UNNAMED_REQUEST.with());
    }
}
