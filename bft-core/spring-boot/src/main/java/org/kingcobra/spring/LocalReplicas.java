package org.kingcobra.spring;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.ReplicaServer;
import org.kingcobra.bft.status.ReplicaMetrics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationListener;

/**
 * The replicas that run in the application. When they fail for good, the application's liveness becomes
 * {@link LivenessState#BROKEN}, so that its platform restarts it. An application that runs nothing
 * else ends through the {@link FailureExit}.
 */
final class LocalReplicas implements ApplicationListener<ApplicationReadyEvent> {
    private static final Logger LOG = LoggerFactory.getLogger(LocalReplicas.class);

    private final List<ReplicaMetrics> metrics;
    private final ApplicationContext context;
    private final Runnable watch;

    private LocalReplicas(List<ReplicaMetrics> metrics, ApplicationContext context, Runnable watch) {
        this.metrics = metrics;
        this.context = context;
        this.watch = watch;
    }

    static LocalReplicas of(ReplicaGroup group, ApplicationContext context) {
        return new LocalReplicas(
                metricsOf(group),
                context,
                () -> group.onStop(stop -> {
                    if (stop.groupStopped()) {
                        reportBroken(
                                context,
                                "The embedded group has stopped with replica " + stop.replica() + ": " + stop.reason());
                    }
                }));
    }

    private static List<ReplicaMetrics> metricsOf(ReplicaGroup group) {
        try {
            return group.configurations().newest().members().keySet().stream()
                    .map(group::metrics)
                    .toList();
        } catch (IllegalStateException e) {
            LOG.info("The embedded replicas have no health and no meters: {}", e.getMessage());
            return List.of();
        }
    }

    /** The watching thread is no daemon, so it keeps an application without a web server running. */
    static LocalReplicas of(ReplicaServer replica, ApplicationContext context) {
        return new LocalReplicas(List.of(replica.metrics()), context, () -> {
            Thread watch = new Thread(() -> awaitStop(replica, context), "kingcobra-replica-watch");
            watch.setDaemon(false);
            watch.start();
        });
    }

    private static void awaitStop(ReplicaServer replica, ApplicationContext context) {
        try {
            replica.awaitStop()
                    .ifPresent(reason -> reportBroken(context, "Replica " + replica.id() + " has stopped: " + reason));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void reportBroken(ApplicationContext context, String problem) {
        LOG.error("{}. Remove the cause, and restart the application", problem);
        FailureExit.arm(context);
        AvailabilityChangeEvent.publish(context, LivenessState.BROKEN);
    }

    /** The watch begins only now, because Spring Boot overwrites the liveness during its start. An earlier stop is reported too. */
    @Override
    public void onApplicationEvent(ApplicationReadyEvent event) {
        if (event.getApplicationContext().equals(context)) {
            watch.run();
        }
    }

    List<ReplicaMetrics> metrics() {
        return metrics;
    }

    /** The health of each replica, by its id. */
    Map<String, ReplicaMetrics.Health> states() {
        Map<String, ReplicaMetrics.Health> states = new LinkedHashMap<>();
        metrics.forEach(replica -> states.put(Integer.toString(replica.replica()), replica.health()));
        return states;
    }
}
