package org.kingcobra.sim.fault;

import java.util.function.Function;
import java.util.stream.Stream;
import org.apiguardian.api.API;

/** The kinds of faults that the simulator can inject. {@code Sim.onlyFaults} restricts a test to some of them. */
@API(status = API.Status.STABLE)
public enum FaultKind {
    /** A replica crashes, and may lose data that it has not synced to disk. */
    CRASH("crash", Fault.Crash.class, text -> new Fault.Crash(text.node(), text.micros(), text.occasion())),
    /** A crashed replica restarts, possibly with a damaged or empty disk. */
    RESTART(
            "restart",
            Fault.Restart.class,
            text -> new Fault.Restart(text.node(), text.micros(), text.constant(DiskOutcome.class))),
    /**
     * A replica's process freezes, as in a long garbage collection. Its clock keeps running, and its messages queue up.
     */
    PAUSE("pause", Fault.Pause.class, text -> new Fault.Pause(text.node(), text.window())),
    /** Clock skew: a replica's clock jumps forward, and then runs too fast or too slowly. */
    SKEW("skew", Fault.Skew.class, text -> new Fault.Skew(text.node(), text.window(), text.ppm(), text.micros())),
    /**
     * A network partition splits the nodes into sets, which may overlap. Only nodes in a common set can communicate.
     */
    PARTITION("part", Fault.Partition.class, text -> new Fault.Partition(text.window(), text.groups())),
    /** An asymmetric partition drops the messages between some nodes in one direction only. */
    ONE_WAY("oneway", Fault.OneWay.class, text -> new Fault.OneWay(text.window(), text.nodes(), text.nodes())),
    /** All network links delay, lose, duplicate and corrupt messages. */
    LINKS(
            "links",
            Fault.Links.class,
            text -> new Fault.Links(
                    text.window(), new LinkPolicy(text.micros(), text.micros(), text.ppm(), text.ppm(), text.ppm()))),
    /** The messages from one node to another are held back for a period, and then delivered in a burst. */
    CLOG("clog", Fault.Clog.class, text -> new Fault.Clog(text.window(), text.node(), text.node())),
    /** The disk of a running replica suffers a {@link DiskFaultKind}. */
    DISK(
            "disk",
            Fault.DiskFault.class,
            text -> new Fault.DiskFault(text.node(), text.window(), text.constant(DiskFaultKind.class))),
    /** A replica deliberately violates the protocol. */
    BYZANTINE(
            "byz",
            Fault.Byzantine.class,
            text -> new Fault.Byzantine(text.node(), text.window(), text.constant(Behavior.class))),
    /**
     * Two copies of a replica run with the same key and reach different peers, so they may send conflicting messages.
     */
    TWINS("twins", Fault.Twins.class, text -> new Fault.Twins(text.node(), text.window())),
    /** A client makes one of the attacks in {@link ClientFaultKind}. */
    CLIENT(
            "client",
            Fault.ClientFault.class,
            text -> new Fault.ClientFault(text.node(), text.window(), text.constant(ClientFaultKind.class)));

    private final String code;
    private final Class<? extends Fault> type;

    @SuppressWarnings("ImmutableEnumChecker") // The readers have no state.
    private final Function<FaultText, Fault> read;

    FaultKind(String code, Class<? extends Fault> type, Function<FaultText, Fault> read) {
        this.code = code;
        this.type = type;
        this.read = read;
    }

    String code() {
        return code;
    }

    Fault read(FaultText fields) {
        return read.apply(fields);
    }

    static FaultKind of(Fault fault) {
        return Stream.of(values())
                .filter(kind -> kind.type.isInstance(fault))
                .findFirst()
                .orElseThrow();
    }

    /** The faults of a running replica's disk. */
    public enum DiskFaultKind {
        /** The disk accepts no more data. */
        FULL,
        /** Writes fail. */
        FAILING,
        /** A sync takes a hundred times as long. */
        SLOW,
        /** A sync takes 300 ms. */
        STALLING,
        /** Every sync blocks until the fault ends. */
        HUNG,
        /**
         * Bit rot: when the fault starts and when it ends, one bit flips in a stored page of a service's map, or in its
         * index. This affects no more replicas in a run than the group tolerates.
         */
        ROTTING
    }
}
