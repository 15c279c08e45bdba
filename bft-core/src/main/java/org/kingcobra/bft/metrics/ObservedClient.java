package org.kingcobra.bft.metrics;

import com.google.common.base.Ascii;
import com.google.protobuf.ByteString;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.SenderContext;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientNotPermittedException;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.GroupClosedException;
import org.kingcobra.bft.NoReceiptException;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.admin.Describe;
import org.kingcobra.bft.idempotency.IdempotencyService.Outcome;
import org.kingcobra.bft.internal.request.Explain;
import org.kingcobra.bft.internal.request.ReadEvents;
import org.kingcobra.bft.internal.runtime.observe.InterceptingClient;
import org.kingcobra.bft.internal.runtime.observe.RequestLabels;
import org.kingcobra.bft.internal.runtime.observe.RequestLabels.ClaimedName;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.status.ReplicaMetrics.RequestKind;
import org.kingcobra.bft.status.RequestOutcome;

/** See {@link ClientObservations}. */
final class ObservedClient extends InterceptingClient {
    /** A call without an answer needs its name too, but an application may forward payloads with arbitrary names. */
    private static final int UNLISTED_NAMES_MAX = 100;

    private static final Pattern NAME = Pattern.compile("[\\w.]{1,100}");
    private static final Set<String> SCHEMA_QUERIES = Set.of(
            RecordCodec.of(Describe.class).name(), RecordCodec.of(Explain.class).name());

    private final ObservationRegistry registry;
    private final RequestLabels labels;
    private final Set<String> unlistedNames = new HashSet<>();

    ObservedClient(Client client, ObservationRegistry registry) {
        super(client);
        this.registry = registry;
        this.labels = new RequestLabels(client);
    }

    @Override
    protected @Nullable CallEnd begin(RequestKind kind, int service, ByteString payload) {
        if (registry.isNoop()) {
            return null;
        }
        ClaimedName claimed = ClaimedName.of(service, payload);
        String name = claimed.name();
        if (SCHEMA_QUERIES.contains(name) || name.startsWith(ReadEvents.nameFor(""))) {
            return null; // The library's own probes and polls would flood the traces.
        }
        CompletableFuture<?> lookUp = labels.lookUp(name);
        Observation observation = start(kind);
        return (reply, failure) -> {
            Reply answer = failure instanceof NoReceiptException unsigned ? unsigned.reply() : reply;
            Reply own = answer != null && claimed.hasId() ? carriedBy(answer) : answer;
            setOutcome(observation, own, failure);
            boolean isUnknown = own != null && own.is(CoreStatus.UNKNOWN_REQUEST);
            Runnable stop = () -> stop(observation, isUnknown ? RequestLabels.UNKNOWN : labelOf(name));
            if (lookUp.isDone() || own == null) {
                stop.run();
            } else {
                // The first answer may overtake the schema. Only its observation waits, and not its caller.
                var _ = lookUp.orTimeout(1, TimeUnit.SECONDS).whenComplete((done, timeout) -> stop.run());
            }
        };
    }

    @Override
    protected CallEnd beginRetry() {
        Observation observation = start(RequestKind.COMMAND);
        return (reply, failure) -> {
            setOutcome(observation, reply, failure);
            stop(observation, "(retry)");
        };
    }

    private Observation start(RequestKind kind) {
        // No trace context travels to the replicas, so the carrier takes nothing.
        SenderContext<RequestKind> context = new SenderContext<>((carrier, key, value) -> {}, Kind.CLIENT);
        context.setCarrier(kind);
        context.setRemoteServiceName("kingcobra");
        return Observation.createNotStarted("kingcobra.client.requests", () -> context, registry)
                .lowCardinalityKeyValue("kind", Ascii.toLowerCase(kind.name()))
                .start();
    }

    private void stop(Observation observation, String request) {
        Optional<String> service = labels.serviceOf(request);
        observation
                .contextualName(service.orElse("kingcobra") + "/" + request)
                .lowCardinalityKeyValue("service", service.orElse(RequestLabels.UNKNOWN))
                .lowCardinalityKeyValue("request", request)
                .stop();
    }

    private String labelOf(String name) {
        if (name.isEmpty()) {
            return "(untyped)";
        }
        return labels.serviceOf(name).isPresent() || admitUnlisted(name) ? name : RequestLabels.UNKNOWN;
    }

    private synchronized boolean admitUnlisted(String name) {
        return unlistedNames.contains(name)
                || (unlistedNames.size() < UNLISTED_NAMES_MAX
                        && NAME.matcher(name).matches()
                        && unlistedNames.add(name));
    }

    private static Reply carriedBy(Reply reply) {
        return reply.isDone()
                ? Answer.of(reply, RecordCodec.of(Outcome.class)).orThrow().reply()
                : reply;
    }

    /** A refusal is a regular answer, so it does not mark the span as an error. */
    private static void setOutcome(Observation observation, @Nullable Reply reply, @Nullable Throwable failure) {
        if (reply != null) {
            RequestOutcome outcome = reply.outcome();
            observation
                    .lowCardinalityKeyValue("outcome", Ascii.toLowerCase(outcome.name()))
                    .highCardinalityKeyValue("reply.status", reply.statusName());
            if (outcome == RequestOutcome.FAILED) {
                observation.error(new RefusedException(CoreStatus.SERVICE_FAILED, reply.text()));
            }
        }
        if (failure != null) {
            observation.error(failure);
            if (reply == null) {
                observation.lowCardinalityKeyValue("outcome", isNotSent(failure) ? "not_sent" : "unknown");
            }
        }
    }

    private static boolean isNotSent(Throwable failure) {
        boolean isWrapper = failure instanceof CancellationException || failure instanceof CompletionException;
        Throwable cause = isWrapper ? failure.getCause() : failure;
        return cause instanceof NotSentException
                || cause instanceof ClientNotPermittedException
                || cause instanceof GroupClosedException
                || cause instanceof IllegalArgumentException;
    }
}
