package org.kingcobra.spring;

import com.google.common.base.Ascii;
import com.google.common.collect.Maps;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.status.ReplicaMetrics;
import org.kingcobra.bft.status.Split;
import org.springframework.beans.factory.ObjectProvider;

/**
 * A health in the terms that Spring Boot 3.5 and 4 share.
 *
 * @param status the code of one of Spring Boot's statuses
 */
record HealthReport(String status, Map<String, Object> details) {
    static HealthReport ofGroup(GroupProbe probe, ObjectProvider<LocalReplicas> replicas) {
        LocalReplicas local = replicas.getIfAvailable();
        return ofGroup(probe.problem(), local == null ? Map.of() : local.states());
    }

    /** It is UP while the group answers the application's client, unless it is split. A split group may still answer reads. */
    static HealthReport ofGroup(Optional<String> unanswered, Map<String, ReplicaMetrics.Health> replicas) {
        Optional<String> problem = replicas.containsValue(ReplicaMetrics.Health.SPLIT)
                ? Optional.of("the group is split, because its replicas have different results: see " + Split.PAGE)
                : unanswered;
        Map<String, Object> details = new LinkedHashMap<>();
        problem.ifPresent(text -> details.put("problem", text));
        if (!replicas.isEmpty()) {
            details.put("replicas", Maps.transformValues(replicas, health -> Ascii.toLowerCase(health.name())));
        }
        return new HealthReport(problem.isEmpty() ? "UP" : "DOWN", details);
    }

    /** It is DOWN only if a restart can help. A replica that waits for its peers or catches up is OUT_OF_SERVICE. */
    static HealthReport ofReplica(ReplicaMetrics replica) {
        ReplicaMetrics.Health health = replica.health();
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("id", replica.replica());
        details.put("state", Ascii.toLowerCase(health.name()));
        details.put("sequence", replica.level(ReplicaMetrics.Level.SEQUENCE));
        details.put("faultsTolerated", replica.level(ReplicaMetrics.Level.FAULTS_TOLERATED));
        if (health == ReplicaMetrics.Health.READY) {
            return new HealthReport("UP", details);
        }
        return new HealthReport(health.isLive() ? "OUT_OF_SERVICE" : "DOWN", details);
    }
}
