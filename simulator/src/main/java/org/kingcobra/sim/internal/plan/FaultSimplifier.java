package org.kingcobra.sim.internal.plan;

import com.google.common.collect.ImmutableList;
import java.util.ArrayList;
import java.util.List;
import org.kingcobra.sim.fault.Behavior;
import org.kingcobra.sim.fault.ClientFaultKind;
import org.kingcobra.sim.fault.DiskOutcome;
import org.kingcobra.sim.fault.Fault;
import org.kingcobra.sim.fault.FaultKind.DiskFaultKind;
import org.kingcobra.sim.fault.LinkPolicy;
import org.kingcobra.sim.fault.TimeSpan;

/** Lists milder variants of a fault, the mildest first. Repeated simplification always ends. */
public final class FaultSimplifier {
    /** A time span is not halved below this length. */
    private static final long SHORT_MICROS = 1_000;

    private FaultSimplifier() {}

    public static List<Fault> simpler(Fault fault) {
        List<Fault> milder = new ArrayList<>(milder(fault));
        milder.removeIf(fault::equals);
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

    /** The variants that last as long. A fault that is already the mildest of its kind may be among them. */
    private static List<Fault> milder(Fault fault) {
        return switch (fault) {
            case Fault.Crash(int replicaId, long atMicros, var _) -> List.of(new Fault.Crash(replicaId, atMicros));
            case Fault.Restart(int replicaId, long atMicros, var _) ->
                List.of(new Fault.Restart(replicaId, atMicros, DiskOutcome.SYNCED_PREFIX));
            case Fault.Skew(int replicaId, var during, int ratePpm, long jumpMicros)
            when ratePpm != 0 && jumpMicros != 0 ->
                List.of(
                        new Fault.Skew(replicaId, during, 0, jumpMicros),
                        new Fault.Skew(replicaId, during, ratePpm, 0));
            case Fault.Partition partition -> partition(partition);
            case Fault.OneWay oneWay -> oneWay(oneWay);
            case Fault.Links links -> links(links);
            case Fault.DiskFault(int replicaId, var during, var _) ->
                List.of(new Fault.DiskFault(replicaId, during, DiskFaultKind.SLOW));
            case Fault.Byzantine _, Fault.Twins _ ->
                List.of(new Fault.Byzantine(fault.nodes().get(0), fault.during(), Behavior.SILENT));
            case Fault.ClientFault client ->
                List.of(new Fault.ClientFault(client.client(), client.during(), ClientFaultKind.VANISHING));
            case Fault.Pause _, Fault.Skew _, Fault.Clog _ -> List.of();
        };
    }

    /** The partitions with one node fewer. */
    private static List<Fault> partition(Fault.Partition fault) {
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

    private static List<Fault> oneWay(Fault.OneWay fault) {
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
            left.remove(/* index */ i);
            fewer.add(ImmutableList.copyOf(left));
        }
        return fewer;
    }

    /** Removes corruption, duplication, loss or delay, in this order. */
    private static List<Fault> links(Fault.Links fault) {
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
                .<Fault>map(other -> new Fault.Links(fault.during(), other))
                .toList();
    }
}
