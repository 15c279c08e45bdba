package org.kingcobra.bench.load;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bench.load.internal.CallTally;
import org.kingcobra.bench.load.internal.Tally.Ending;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.idempotency.IdempotencyService.Outcome;
import org.kingcobra.bft.internal.runtime.observe.InterceptingClient;
import org.kingcobra.bft.internal.runtime.observe.RequestLabels.ClaimedName;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.status.ReplicaMetrics.RequestKind;
import org.kingcobra.bft.testing.NamedClients;

/** Times the calls of clients by the type of their request. A call counts for the steps during which it began. It is thread-safe. */
public final class CallProbe {
    private final List<CallTally> open = new CopyOnWriteArrayList<>();

    /** A client that forwards to the given one, and reports its calls. */
    public Client observe(Client client) {
        return new Observed(client);
    }

    /** As {@link #observe(Client)}, for each of several clients. */
    public NamedClients observe(NamedClients clients) {
        Map<String, Client> observed = new ConcurrentHashMap<>();
        return new NamedClients() {
            @Override
            public Client client(String name) {
                return observed.computeIfAbsent(name, _ -> observe(clients.client(name)));
            }

            @Override
            public Identity identity(String name) {
                return clients.identity(name);
            }

            @Override
            public Set<String> names() {
                return clients.names();
            }
        };
    }

    CallTally beginStep() {
        CallTally tally = new CallTally();
        open.add(tally);
        return tally;
    }

    void endStep(CallTally tally) {
        open.remove(tally);
    }

    private final class Observed extends InterceptingClient {
        Observed(Client client) {
            super(client);
        }

        @Override
        protected CallEnd begin(RequestKind kind, int service, ByteString payload) {
            ClaimedName claimed = ClaimedName.of(service, payload);
            return begin(claimed.name().isEmpty() ? "(untyped)" : claimed.name(), claimed.hasId());
        }

        @Override
        protected CallEnd beginRetry() {
            return begin("(retry)", /* hasId= */ false);
        }

        private CallEnd begin(String request, boolean hasId) {
            long startNanos = System.nanoTime();
            List<CallTally.Pending> calls =
                    open.stream().map(tally -> tally.begin(request, startNanos)).toList();
            return (reply, failure) -> {
                long nowNanos = System.nanoTime();
                Reply own = reply != null && hasId ? carriedBy(reply) : reply;
                Ending ending = endingOf(own, failure);
                String status = own != null && ending == Ending.REFUSED ? own.statusName() : "";
                calls.forEach(call -> call.end(ending, status, nowNanos));
            };
        }
    }

    /** The carrier of a request id succeeds even if its command is refused. */
    private static Reply carriedBy(Reply carrier) {
        return Answer.of(carrier, RecordCodec.of(Outcome.class))
                .value()
                .map(Outcome::reply)
                .orElse(carrier);
    }

    private static Ending endingOf(@Nullable Reply reply, @Nullable Throwable failure) {
        if (reply == null) {
            return failure != null && Failures.isTimeout(failure) ? Ending.TIMEOUT : Ending.ERROR;
        }
        return switch (reply.outcome()) {
            case OK -> Ending.OK;
            case REFUSED, INVALID -> Ending.REFUSED;
            case FAILED -> Ending.ERROR;
        };
    }
}
