package org.kingcobra.spring;

import com.google.common.base.Throwables;
import com.google.common.util.concurrent.Uninterruptibles;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.IndeterminateOutcomeException;
import org.kingcobra.bft.NoQuorumReplyException;
import org.kingcobra.bft.admin.Describe;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks in the background that the group answers the application's client. The check is a read, which needs a quorum and
 * usually writes nothing. Health and meters take the last result, so they never wait for the group.
 */
final class GroupProbe implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GroupProbe.class);

    /** A read that takes longer counts as a failure until it is answered. */
    private static final int DEADLINE_SECONDS = 5;

    private final Client client;
    private final int intervalMillis;
    private final Thread thread = new Thread(this::run, "kingcobra-probe");

    private volatile Optional<String> problem = Optional.of("the group has not answered yet");

    /** For the probe's thread only. */
    private boolean hasWarned;

    GroupProbe(Client client, int intervalMillis) {
        this.client = client instanceof DrainingClient draining ? draining.direct() : client;
        this.intervalMillis = intervalMillis;
    }

    void start() {
        thread.setDaemon(true);
        thread.start();
    }

    /** The reason why the last read failed. It is empty while the group answers. */
    Optional<String> problem() {
        return problem;
    }

    private void run() {
        try {
            while (!thread.isInterrupted()) {
                report(probe());
                Thread.sleep(intervalMillis);
            }
        } catch (InterruptedException e) {
            thread.interrupt();
        }
    }

    /** Any answer counts, because a group without typed services refuses this query. */
    private Optional<String> probe() throws InterruptedException {
        try {
            CompletableFuture<?> answer = client.submit(new Describe(0));
            try {
                answer.get(DEADLINE_SECONDS, TimeUnit.SECONDS);
            } catch (TimeoutException e) {
                report(problem.or(() -> Optional.of("the group has not answered for " + DEADLINE_SECONDS + " s")));
                answer.get();
            }
            return Optional.empty();
        } catch (ExecutionException | ClientException e) {
            Throwable cause = Throwables.getRootCause(e);
            // The advice to repeat an operation does not apply to a probe.
            return Optional.of(
                    cause instanceof IndeterminateOutcomeException || cause instanceof NoQuorumReplyException
                            ? "too few replicas returned matching answers in time"
                            : String.valueOf(cause.getMessage()));
        }
    }

    private void report(Optional<String> found) {
        problem = found;
        if (found.isPresent() && !hasWarned) {
            LOG.warn("The group is unreachable: {}. Check it with 'kingcobra status'", found.get());
        } else if (found.isEmpty() && hasWarned) {
            LOG.info("The group answers again");
        }
        hasWarned = found.isPresent();
    }

    @Override
    public void close() {
        thread.interrupt();
        Uninterruptibles.joinUninterruptibly(thread);
    }
}
