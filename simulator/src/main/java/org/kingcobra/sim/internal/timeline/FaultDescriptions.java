package org.kingcobra.sim.internal.timeline;

import com.google.common.base.Ascii;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.kingcobra.bft.Durability;
import org.kingcobra.sim.fault.Fault;
import org.kingcobra.sim.fault.LinkPolicy;
import org.kingcobra.sim.fault.TimeSpan;
import org.kingcobra.sim.scenario.Scenario.Deployment;

/** A fault as a sentence. */
final class FaultDescriptions implements Fault.Cases<String> {
    private final int replicas;

    private FaultDescriptions(int replicas) {
        this.replicas = replicas;
    }

    /** Describes a fault with its time. */
    static String of(Fault fault, int replicas) {
        return when(fault.during()) + ": " + what(fault, replicas);
    }

    static String what(Fault fault, int replicas) {
        return fault.match(new FaultDescriptions(replicas));
    }

    private static String when(TimeSpan window) {
        if (window.untilMicros() == TimeSpan.EVER_MICROS) {
            return window.fromMicros() == 0 ? "always" : "from " + NodeNames.time(window.fromMicros());
        }
        String from = NodeNames.time(window.fromMicros());
        return window.lengthMicros() == 0 ? "at " + from : from + " to " + NodeNames.time(window.untilMicros());
    }

    private String name(int node) {
        return NodeNames.node(node, replicas);
    }

    private String names(List<Integer> nodes) {
        return nodes.stream().map(this::name).collect(Collectors.joining(", "));
    }

    @Override
    public String crash(Fault.Crash fault) {
        return name(fault.replicaId()) + " crashes";
    }

    @Override
    public String restart(Fault.Restart fault) {
        return name(fault.replicaId()) + " starts again, on its disk: " + NodeNames.words(fault.found());
    }

    @Override
    public String pause(Fault.Pause fault) {
        return name(fault.replicaId()) + " is paused";
    }

    @Override
    public String skew(Fault.Skew fault) {
        return name(fault.replicaId()) + "'s clock jumps by " + NodeNames.time(fault.jumpMicros()) + " and is off by "
                + fault.ratePpm() + " ppm";
    }

    @Override
    public String partition(Fault.Partition fault) {
        return "only these hear each other: "
                + fault.groups().stream().map(this::names).collect(Collectors.joining(" | "));
    }

    @Override
    public String oneWay(Fault.OneWay fault) {
        return names(fault.receivers()) + " cannot hear " + names(fault.senders());
    }

    @Override
    public String links(Fault.Links fault) {
        LinkPolicy policy = fault.policy();
        return "links " + share("lose", policy.lossPpm()) + share("double", policy.duplicationPpm())
                + share("damage", policy.corruptionPpm()) + "take " + policy.delayLeastMicros() + " us and "
                + policy.delayMeanMicros() + " us more on average";
    }

    private static String share(String what, int ppm) {
        int hundredths = ppm / 100;
        return ppm == 0 ? "" : what + " " + hundredths / 100 + "." + hundredths % 100 / 10 + hundredths % 10 + " %, ";
    }

    @Override
    public String clog(Fault.Clog fault) {
        return "the messages from " + name(fault.from()) + " to " + name(fault.to()) + " are held back";
    }

    @Override
    public String disk(Fault.DiskFault fault) {
        return name(fault.replicaId()) + "'s disk: " + NodeNames.words(fault.what());
    }

    @Override
    public String byzantine(Fault.Byzantine fault) {
        return name(fault.replicaId()) + " is Byzantine: " + NodeNames.words(fault.behavior());
    }

    @Override
    public String twins(Fault.Twins fault) {
        return name(fault.replicaId()) + " runs twice with one key";
    }

    @Override
    public String client(Fault.ClientFault fault) {
        return "client " + fault.client() + " is Byzantine: " + NodeNames.words(fault.what());
    }

    /** The names of times and nodes in a report. */
    static final class NodeNames {
        private static final long MICROS_PER_SECOND = 1_000_000;

        private NodeNames() {}

        /** A time in seconds, to the microsecond. */
        static String time(long micros) {
            return String.format(Locale.ROOT, "%d.%06d s", micros / MICROS_PER_SECOND, micros % MICROS_PER_SECOND);
        }

        /** Clients are numbered after the replicas. */
        static String node(int node, int replicas) {
            if (node < 0) {
                return "the group";
            }
            return node < replicas ? "replica " + node : "client " + (node - replicas);
        }

        /** The differences from the plain deployment, each after a comma. */
        static String deployment(Deployment deployment) {
            String mode = deployment.durability() == Durability.DURABLE ? "" : ", " + deployment.durability();
            String clocks =
                    deployment.clockMicros() == 0 ? "" : ", clock readings every " + time(deployment.clockMicros());
            return mode + clocks + (deployment.signsForReal() ? ", real signatures" : "");
        }

        /** A constant's name as words. */
        static String words(Enum<?> constant) {
            return Ascii.toLowerCase(constant.name()).replace('_', ' ');
        }
    }
}
