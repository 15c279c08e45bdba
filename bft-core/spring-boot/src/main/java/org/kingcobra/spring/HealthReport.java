package org.kingcobra.spring;

import com.google.common.base.Ascii;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.ReplicaMetrics;
import org.springframework.beans.factory.ObjectProvider;

/**
 * A health in the terms that Spring Boot 3.5 and 4 share.
 *
 * @param status the code of one of Spring Boot's statuses
 */
record HealthReport(String status, Map<String, Object> details) {
    /** It is UP while the group answers the application's client. */
    static HealthReport ofGroup(GroupProbe probe, ObjectProvider<LocalReplicas> replicas) {
        Optional<String> problem = probe.problem();
        Map<String, Object> details = new LinkedHashMap<>();
        problem.ifPresent(text -> details.put("problem", text));
        replicas.ifAvailable(local -> details.put("replicas", local.states()));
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
