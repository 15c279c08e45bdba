package org.kingcobra.bft.internal.execution;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.session.EnvelopeExecution;
import org.kingcobra.bft.internal.storage.state.StorageBudget;
import org.kingcobra.bft.status.ReplicaMetrics.MetricsListener;
import org.kingcobra.bft.status.ReplicaMetrics.RequestKind;
import org.kingcobra.bft.status.ReplicaMetrics.RequestRecorder;
import org.kingcobra.bft.status.RequestOutcome;

/**
 * Reports the outcome and the duration of each request that one replica executes. It is no replicated state, and is not thread-safe.
 *
 * <p>A request gets its name only when a handler is found, so no client can add a series. It counts as failed only if the executor
 * reports a bug, so a repeated answer is no new failure. Only the first request of a type allocates memory.
 */
public final class RequestMeter {
    private static final String UNKNOWN = "(unknown)";
    private static final String CALLBACK = "(callback)";

    /** It has one recorder for each listener. */
    private record Series(RequestKind kind, String service, List<RequestRecorder> recorders) {}

    private final PartyTimeMeter time;
    private final DueWorkMeter dueWork;
    private final List<MetricsListener> listeners;
    private final Map<String, List<Series>> byRequest = new LinkedHashMap<>();
    private boolean isReplaying;
    private boolean isOpen;
    private boolean hasFailed;
    private RequestKind kind = RequestKind.COMMAND;
    private String service = UNKNOWN;
    private String request = UNKNOWN;
    private @Nullable Reply forwarded;
    private boolean measuresCosts;
    private long steps;
    private long bytesBefore;
    private @Nullable StorageBudget storage;

    /** @param listeners a list that only grows. While it is empty, nothing is measured */
    public RequestMeter(PartyTimeMeter time, List<MetricsListener> listeners) {
        this.time = time;
        this.listeners = listeners;
        this.dueWork = new DueWorkMeter(time.clockNanos());
    }

    public DueWorkMeter dueWork() {
        return dueWork;
    }

    public PartyTimeMeter time() {
        return time;
    }

    /** A batch that this replica has executed before its restart is not counted again. */
    public void beginBatch(boolean isReplay) {
        isReplaying = isReplay;
        isOpen = false;
    }

    /** A request begins. The caller has started the {@link PartyTimeMeter} for it, or for its envelope. */
    public void begin(RequestKind newKind) {
        isOpen = !listeners.isEmpty() && (!isReplaying || newKind == RequestKind.QUERY);
        if (isOpen) {
            hasFailed = false;
            name(newKind, UNKNOWN, UNKNOWN);
            steps = 0;
            storage = null;
            measuresCosts = areCostsWanted();
            time.beginLap();
        }
    }

    /** As {@link #begin(RequestKind)}, for a request that may change the stored bytes. */
    void begin(RequestKind newKind, StorageBudget budget) {
        begin(newKind);
        if (isOpen && measuresCosts) {
            storage = budget;
            bytesBefore = budget.usedBytes();
        }
    }

    private boolean areCostsWanted() {
        for (int i = 0; i < listeners.size(); i++) {
            if (listeners.get(i).wantsCosts()) {
                return true;
            }
        }
        return false;
    }

    /** Notes the metered steps of the current request. */
    public void spent(long ofRequest) {
        steps = ofRequest;
    }

    /** A forwarded request, such as one with a request id, replaces the name of the one that carries it. */
    void name(RequestKind newKind, String newService, String newRequest) {
        kind = newKind;
        service = newService;
        request = newRequest;
        forwarded = null;
    }

    /** The carrier of a request id succeeds even if its command is refused. */
    void forwarded(Reply reply) {
        forwarded = reply;
    }

    /** Code of a service has thrown, within a request or in a callback such as a snapshot. */
    void failed(ServiceFailure failure) {
        if (isOpen) {
            hasFailed = true;
        } else if (!isReplaying) {
            name(RequestKind.BACKGROUND, failure.service(), CALLBACK);
            record(RequestOutcome.FAILED, 0);
        }
    }

    /** Counts the request, unless it is deferred to a later batch. Returns the reply. */
    public Reply end(Reply reply) {
        if (isOpen) {
            isOpen = false;
            long nanos = time.endLap();
            if (!EnvelopeExecution.isPutOff(reply)) {
                record(hasFailed ? RequestOutcome.FAILED : outcomeWithoutFailure(reply), nanos);
                if (measuresCosts) {
                    recordCost();
                }
            }
        }
        return reply;
    }

    private RequestOutcome outcomeWithoutFailure(Reply reply) {
        RequestOutcome shown = (forwarded != null && reply.isDone() ? forwarded : reply).outcome();
        return shown == RequestOutcome.FAILED ? RequestOutcome.REFUSED : shown;
    }

    private void record(RequestOutcome outcome, long nanos) {
        List<RequestRecorder> recorders = series().recorders;
        for (int i = 0; i < listeners.size(); i++) {
            if (i == recorders.size()) {
                recorders.add(listeners.get(i).requestKnown(kind, service, request));
            }
            recorders.get(i).record(outcome, nanos);
        }
    }

    private void recordCost() {
        long bytes = storage == null ? 0 : storage.usedBytes() - bytesBefore;
        series().recorders.forEach(recorder -> recorder.recordCost(steps, bytes));
    }

    private Series series() {
        List<Series> sameName = byRequest.computeIfAbsent(request, _ -> new ArrayList<>());
        for (int i = 0; i < sameName.size(); i++) {
            Series known = sameName.get(i);
            if (known.kind == kind && known.service.equals(service)) {
                return known;
            }
        }
        Series added = new Series(kind, service, new ArrayList<>());
        sameName.add(added);
        return added;
    }
}
