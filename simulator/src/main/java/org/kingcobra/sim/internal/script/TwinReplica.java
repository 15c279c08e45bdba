package org.kingcobra.sim.internal.script;

import java.util.List;
import java.util.Optional;
import org.kingcobra.sim.internal.byzantine.TwinScenario;
import org.kingcobra.sim.internal.byzantine.TwinScenario.Round;
import org.kingcobra.sim.internal.group.SimGroup;
import org.kingcobra.sim.internal.group.SimReplica;
import org.kingcobra.sim.internal.kernel.SimMessage;
import org.kingcobra.sim.internal.kernel.SimNetwork;

/** Two replicas with one id and key, and a router that connects each to the peers on its side. */
public final class TwinReplica implements SimNetwork.Tap<SimMessage> {
    private final SimGroup group;
    private final TwinScenario scenario;
    private final List<SimReplica> twins;
    private final boolean partitionsOthers;
    private Optional<Round> round = Optional.empty();

    private TwinReplica(SimGroup group, TwinScenario scenario, boolean partitionsOthers) {
        this.partitionsOthers = partitionsOthers;
        this.group = group;
        this.scenario = scenario;
        this.twins = List.of(
                group.replica(scenario.replicaId()),
                group.replica(scenario.replicaId())
                        .twin(group.machines().newDisk("twin disk " + scenario.replicaId())));
    }

    /** Plays the scenario from now on. It partitions the correct replicas too. */
    public static void play(SimGroup group, TwinScenario scenario) {
        new TwinReplica(group, scenario, true).play();
    }

    /** Starts a twin beside the replica. The links between the other nodes stay as they are. */
    static TwinReplica start(SimGroup group, TwinScenario scenario) {
        TwinReplica twins = new TwinReplica(group, scenario, false);
        twins.play();
        return twins;
    }

    /** Stops the second twin. */
    void leave() {
        twins.get(1).crash();
        reunite();
    }

    private void play() {
        twins.get(0).speakThrough((to, message) -> say(scenario.replicaId(), to, message));
        twins.get(1).speakThrough((to, message) -> say(scenario.twin(), to, message));
        group.network().tap(scenario.replicaId(), this);
        long atMicros = 0;
        for (Round next : scenario.rounds()) {
            group.after(atMicros, () -> begin(next));
            atMicros += next.micros();
        }
        group.after(atMicros, this::reunite);
        group.after(0, () -> group.machines().guard(scenario.replicaId(), twins.get(1), twins.get(1)::start));
    }

    private void begin(Round next) {
        round = Optional.of(next);
        if (partitionsOthers) {
            group.network().setReachability((from, to) -> isTwin(from) || isTwin(to) || hears(from, to));
        }
    }

    private void reunite() {
        round = Optional.empty();
        if (partitionsOthers) {
            group.network().setReachability((from, to) -> true);
        }
    }

    private boolean isTwin(int node) {
        return node == scenario.replicaId();
    }

    /** Clients are on every side. */
    private boolean hears(int from, int to) {
        return !group.isReplica(from)
                || !group.isReplica(to)
                || round.filter(now -> !now.areTogether(from, to)).isEmpty();
    }

    private void say(int twin, int to, SimMessage message) {
        if (round.filter(now -> !now.areTogether(twin, to)).isEmpty()) {
            group.network().transmit(scenario.replicaId(), to, message);
        }
    }

    @Override
    public void receive(int from, SimMessage message) {
        for (int second = 0; second < twins.size(); second++) {
            int twin = second == 0 ? scenario.replicaId() : scenario.twin();
            boolean hears = !group.isReplica(from)
                    || round.filter(now -> !now.areTogether(twin, from)).isEmpty();
            if (hears) {
                SimReplica hearing = twins.get(second);
                hearing.offer(() -> hearing.receive(from, message));
            }
        }
    }

    @Override
    public void send(int to, SimMessage message) {
        group.network().transmit(scenario.replicaId(), to, message);
    }
}
