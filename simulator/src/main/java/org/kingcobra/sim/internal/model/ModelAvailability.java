package org.kingcobra.sim.internal.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.status.FaultRecord.Availability;

/** The model of the replicas' record of availability (docs/internals/protocol.md, rule 21). */
final class ModelAvailability {
    private record Interval(Configuration listed, Set<ClientId> heard) {}

    private final List<Interval> ended = new ArrayList<>();
    private Set<ClientId> heard = new TreeSet<>();
    private long sinceMicros;

    void heard(CoreModel.Step step, Configuration current) {
        if (TimeUnit.MICROSECONDS.toMinutes(step.nowMicros() - sinceMicros) >= Availability.INTERVAL_MINUTES) {
            if (sinceMicros > 0) {
                ended.add(new Interval(current, heard));
                heard = new TreeSet<>();
            }
            sinceMicros = step.nowMicros();
        }
        heard.add(step.sender());
    }

    Availability of(ClientId key) {
        List<Interval> own = ended.stream()
                .skip(Math.max(0, ended.size() - Availability.INTERVALS_MAX))
                .filter(each -> each.listed.replicaIdOf(key) >= 0)
                .toList();
        return new Availability(
                (int) own.stream().filter(each -> each.heard.contains(key)).count(), own.size());
    }
}
