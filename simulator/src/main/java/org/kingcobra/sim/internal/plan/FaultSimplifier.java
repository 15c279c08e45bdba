package org.kingcobra.sim.internal.plan;

import com.google.common.collect.ImmutableList;
import java.util.ArrayList;
import java.util.List;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.fault.ClientFaultKind;
import org.kingcobra.sim.fault.CrashPoint;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.fault.Fault;
import org.kingcobra.sim.fault.FaultKind.DiskFaultKind;
import org.kingcobra.sim.fault.LinkPolicy;
import org.kingcobra.sim.fault.TimeSpan;

/** Lists milder variants of a fault, the mildest first. Repeated simplification always ends. */
public final class FaultSimplifier implements Fault.Cases<List<Fault>> {
    /** A time span is not halved below this length. */
    private static final long SHORT_MICROS = 1_000;

    private FaultSimplifier() {}

    public static List<Fault> simpler(Fault fault) {
        List<Fault> milder = new ArrayList<>(fault.match(new FaultSimplifier()));
        milder.addAll(shorter(fault));
        return milder;
    }

    private static List<Fault> shorter(Fault fault) {
        long from = fault.during().fromMicros();
        long until = fault.during().untilMicros();
        if (until == TimeSpan.EVER_MICROS) {
            return from > 0 ? List.of(fault.during(new TimeSpan(0, until))) : List.of();
        }
        long half = fault.during().lengthMicros() / 2;
        return half < SHORT_MICROS
                ? List.of()
                : List.of(
                        fault.during(new TimeSpan(from, until - half)), fault.during(new TimeSpan(from + half, until)));
    }

    @Override
    public List<Fault> crash(Fault.Crash fault) {
        return fault.when() == CrashPoint.AT_ONCE
                ? List.of()
                : List.of(new Fault.Crash(fault.replicaId(), fault.atMicros()));
    }

    @Override
    public List<Fault> restart(Fault.Restart fault) {
        return fault.found() == DiskOutcome.SYNCED_PREFIX
                ? List.of()
                : List.of(new Fault.Restart(fault.replicaId(), fault.atMicros(), DiskOutcome.SYNCED_PREFIX));
    }

    @Override
    public List<Fault> pause(Fault.Pause fault) {
        return List.of();
    }

    @Override
    public List<Fault> skew(Fault.Skew fault) {
        List<Fault> milder = new ArrayList<>();
        if (fault.ratePpm() != 0 && fault.jumpMicros() != 0) {
            milder.add(new Fault.Skew(fault.replicaId(), fault.during(), 0, fault.jumpMicros()));
            milder.add(new Fault.Skew(fault.replicaId(), fault.during(), fault.ratePpm(), 0));
        }
        return milder;
    }

    /** The partitions with one node fewer. */
    @Override
    public List<Fault> partition(Fault.Partition fault) {
        List<Fault> milder = new ArrayList<>();
        for (int i = 0; i < fault.groups().size(); i++) {
            for (List<Integer> fewer : withoutOne(fault.groups().get(i))) {
                List<List<Integer>> groups = new ArrayList<>(fault.groups());
                groups.set(i, fewer);
                milder.add(new Fault.Partition(fault.during(), groups));
            }
        }
        return milder;
    }

    @Override
    public List<Fault> oneWay(Fault.OneWay fault) {
        List<Fault> milder = new ArrayList<>();
        for (List<Integer> senders : withoutOne(fault.senders())) {
            milder.add(new Fault.OneWay(fault.during(), senders, fault.receivers()));
        }
        for (List<Integer> receivers : withoutOne(fault.receivers())) {
            milder.add(new Fault.OneWay(fault.during(), fault.senders(), receivers));
        }
        return milder;
    }

    private static List<List<Integer>> withoutOne(List<Integer> nodes) {
        List<List<Integer>> fewer = new ArrayList<>();
        for (int i = 0; i < nodes.size() && nodes.size() > 1; i++) {
            List<Integer> left = new ArrayList<>(nodes);
            left.remove(i);
            fewer.add(ImmutableList.copyOf(left));
        }
        return fewer;
    }

    /** Removes corruption, duplication, loss or delay, in this order. */
    @Override
    public List<Fault> links(Fault.Links fault) {
        LinkPolicy policy = fault.policy();
        LinkPolicy calm = LinkPolicy.RELIABLE;
        List<LinkPolicy> milder = List.of(
                new LinkPolicy(
                        policy.delayLeastMicros(),
                        policy.delayMeanMicros(),
                        policy.lossPpm(),
                        policy.duplicationPpm(),
                        0),
                new LinkPolicy(
                        policy.delayLeastMicros(),
                        policy.delayMeanMicros(),
                        policy.lossPpm(),
                        0,
                        policy.corruptionPpm()),
                new LinkPolicy(
                        policy.delayLeastMicros(),
                        policy.delayMeanMicros(),
                        0,
                        policy.duplicationPpm(),
                        policy.corruptionPpm()),
                new LinkPolicy(
                        calm.delayLeastMicros(),
                        calm.delayMeanMicros(),
                        policy.lossPpm(),
                        policy.duplicationPpm(),
                        policy.corruptionPpm()));
        return milder.stream()
                .filter(other -> !other.equals(policy))
                .<Fault>map(other -> new Fault.Links(fault.during(), other))
                .toList();
    }

    @Override
    public List<Fault> clog(Fault.Clog fault) {
        return List.of();
    }

    @Override
    public List<Fault> disk(Fault.DiskFault fault) {
        return fault.what() == DiskFaultKind.SLOW
                ? List.of()
                : List.of(new Fault.DiskFault(fault.replicaId(), fault.during(), DiskFaultKind.SLOW));
    }

    @Override
    public List<Fault> byzantine(Fault.Byzantine fault) {
        return fault.behavior() == Behavior.SILENT
                ? List.of()
                : List.of(new Fault.Byzantine(fault.replicaId(), fault.during(), Behavior.SILENT));
    }

    /** A silent replica is milder than twins. */
    @Override
    public List<Fault> twins(Fault.Twins fault) {
        return List.of(new Fault.Byzantine(fault.replicaId(), fault.during(), Behavior.SILENT));
    }

    @Override
    public List<Fault> client(Fault.ClientFault fault) {
        return fault.what() == ClientFaultKind.VANISHING
                ? List.of()
                : List.of(new Fault.ClientFault(fault.client(), fault.during(), ClientFaultKind.VANISHING));
    }
}
