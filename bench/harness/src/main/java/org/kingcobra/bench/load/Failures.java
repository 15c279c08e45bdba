package org.kingcobra.bench.load;

import com.google.common.base.Strings;
import com.google.common.base.Throwables;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.kingcobra.bench.load.internal.Tally.Ending;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.IndeterminateOutcomeException;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.RefusedException;

/** Classifies what operations throw, and counts each reason. It is thread-safe. */
public final class Failures {
    private static final int REASONS_MAX = 50;

    /**
     * The failures with one reason.
     *
     * @param reason the status of a refusal, or the class of an exception
     * @param example the first message
     */
    public record Cause(String outcome, String reason, long count, String example) {}

    private final Map<String, Cause> causes = new LinkedHashMap<>();

    /** Runs an operation and returns what it throws. An exception of the client is unwrapped, as from a future's {@code join}. */
    @SuppressWarnings("IllegalCatch") // no failure of the user's code ends a measurement
    public static Optional<Throwable> of(Runnable operation) {
        try {
            operation.run();
            return Optional.empty();
        } catch (Throwable thrown) {
            return Optional.of(Throwables.getCausalChain(thrown).stream()
                    .filter(cause -> cause instanceof ClientException || endingOf(cause) != Ending.ERROR)
                    .findFirst()
                    .orElse(thrown));
        }
    }

    static boolean isTimeout(Throwable thrown) {
        return Throwables.getCausalChain(thrown).stream().anyMatch(cause -> endingOf(cause) == Ending.TIMEOUT);
    }

    private static Ending endingOf(Throwable thrown) {
        return switch (thrown) {
            case IndeterminateOutcomeException _, NotSentException _, TimeoutException _ -> Ending.TIMEOUT;
            case RefusedException refusal when !refusal.is(CoreStatus.SERVICE_FAILED) -> Ending.REFUSED;
            default -> Ending.ERROR;
        };
    }

    /** Runs an operation. A failure is counted and reported under this object's lock, so that both counts agree. */
    void run(Runnable operation, Consumer<Ending> onEnd) {
        of(operation).ifPresentOrElse(thrown -> count(thrown, onEnd), () -> onEnd.accept(Ending.OK));
    }

    private synchronized void count(Throwable thrown, Consumer<Ending> onEnd) {
        Ending ending = endingOf(thrown);
        String name = thrown instanceof RefusedException refusal
                ? refusal.status().name()
                : thrown.getClass().getSimpleName();
        String reason = causes.size() < REASONS_MAX || causes.containsKey(ending + name) ? name : "other";
        String message = thrown instanceof RefusedException refusal
                ? refusal.explanation()
                : Strings.nullToEmpty(thrown.getMessage());
        causes.merge(ending + reason, new Cause(ending.toString(), reason, 1, message), Failures::sum);
        onEnd.accept(ending);
    }

    public static Cause sum(Cause first, Cause second) {
        return new Cause(first.outcome(), first.reason(), first.count() + second.count(), first.example());
    }

    synchronized List<Cause> causes() {
        return List.copyOf(causes.values());
    }
}
