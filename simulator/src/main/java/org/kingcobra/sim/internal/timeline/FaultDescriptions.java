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
record FaultDescriptions(int replicas) {
    /** Describes a fault with its time. */
    static String of(Fault fault, int replicas) {
        return when(fault.during()) + ": " + what(fault, replicas);
    }

    static String what(Fault fault, int replicas) {
        return new FaultDescriptions(replicas).describe(fault);
    }

    private String describe(Fault fault) {
        return switch (fault) {
            case Fault.Crash crash -> name(crash.replicaId()) + " crashes";
            case Fault.Restart(int replicaId, var _, var found) ->
                name(replicaId) + " starts again, on its disk: " + NodeNames.words(found);
            case Fault.Pause pause -> name(pause.replicaId()) + " is paused";
            case Fault.Skew(int replicaId, var _, int ratePpm, long jumpMicros) ->
                name(replicaId) + "'s clock jumps by " + NodeNames.time(jumpMicros) + " and is off by " + ratePpm
                        + " ppm";
            case Fault.Partition partition ->
                "only these hear each other: "
                        + partition.groups().stream().map(this::names).collect(Collectors.joining(" | "));
            case Fault.OneWay(var _, var senders, var receivers) -> names(receivers) + " cannot hear " + names(senders);
            case Fault.Links links -> {
                LinkPolicy policy = links.policy();
                yield "links " + share("lose", policy.lossPpm()) + share("double", policy.duplicationPpm())
                        + share("damage", policy.corruptionPpm()) + "take " + policy.delayLeastMicros() + " us and "
                        + policy.delayMeanMicros() + " us more on average";
            }
            case Fault.Clog(var _, int from, int to) ->
                "the messages from " + name(from) + " to " + name(to) + " are held back";
            case Fault.DiskFault(int replicaId, var _, var what) ->
                name(replicaId) + "'s disk: " + NodeNames.words(what);
            case Fault.Byzantine(int replicaId, var _, var behavior) ->
                name(replicaId) + " is Byzantine: " + NodeNames.words(behavior);
            case Fault.Twins twins -> name(twins.replicaId()) + " runs twice with one key";
            case Fault.ClientFault client ->
                "client " + client.client() + " is Byzantine: " + NodeNames.words(client.what());
        };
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

    private static String share(String what, int ppm) {
        int hundredths = ppm / 100;
        return ppm == 0 ? "" : what + " " + hundredths / 100 + "." + hundredths % 100 / 10 + hundredths % 10 + " %, ";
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
