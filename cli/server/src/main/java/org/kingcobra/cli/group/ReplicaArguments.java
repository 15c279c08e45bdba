package org.kingcobra.cli.group;

import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.ReplicaOptions;
import org.kingcobra.bft.model.Address;
import org.kingcobra.cli.ServiceOptions;
import org.kingcobra.cli.StandardServices;
import org.kingcobra.cli.monitor.MonitorServer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of {@code kingcobra replica}, apart from those that name its group. A rehearsal takes them too. */
final class ReplicaArguments {
    @Option(
            names = "--id",
            paramLabel = "N",
            description = "the replica's id (default: the id of its key in group.yaml)")
    Optional<Integer> namedId = Optional.empty();

    @Option(
            names = "--data",
            paramLabel = "FOLDER",
            description = "the data folder, for the write-ahead log and the snapshots (default: replica-N in the key"
                    + " folder)")
    Optional<Path> data = Optional.empty();

    @Option(
            names = "--history",
            paramLabel = "FOLDER",
            description = "keep an audit history of all ordered commands in this folder; renewing a receipt"
                    + " also requires it (default: the subfolder history of --data in a group of parties,"
                    + " otherwise off)")
    private Optional<Path> history = Optional.empty();

    @Option(names = "--no-history", description = "do not keep an audit history, even in a group of parties")
    private boolean isHistoryOff;

    @Option(
            names = "--history-max-age",
            paramLabel = "AGE",
            description =
                    "delete history entries that are older than this, such as 90d; at least 1d (default: no limit)")
    private Optional<String> historyMaxAge = Optional.empty();

    @Option(
            names = "--history-max-size",
            paramLabel = "SIZE",
            description = "delete the oldest history entries when the history exceeds this size, such as 80Gi"
                    + " or 500G; at least 1G (default: no limit)")
    private Optional<String> historyMaxSize = Optional.empty();

    @Option(
            names = "--key",
            paramLabel = "NAME",
            description = "the replica's key file, NAME.p12 (default: replica-N, or replica)")
    Optional<String> key = Optional.empty();

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            description = "the local address to listen on (default: the replica's port from group.yaml, on all"
                    + " interfaces unless its address is loopback)")
    Optional<String> listen = Optional.empty();

    @Mixin
    MonitorServer.Options monitor;

    @Option(
            names = "--idle-after-leaving",
            description = "keep the process alive after the replica is removed from the group; use it under a"
                    + " supervisor that restarts every process, such as Kubernetes")
    boolean idlesAfterLeaving;

    @Mixin
    ServiceOptions services;

    @Option(
            names = "--identical-behavior",
            paramLabel = "ID",
            description = "declare that the changed service code with this id behaves exactly like the previous"
                    + " release, so that it starts without a new version; the refused start prints the id. Repeat"
                    + " the option for several services")
    String[] identicalCodeIds = {};

    @Option(
            names = "--durability",
            paramLabel = "MODE",
            description =
                    "durable syncs the write-ahead log to disk before sending; async does not wait for the disk, but a"
                            + " crashed replica must then fetch its state from its peers (default: durable)")
    private Durability durability = Durability.DURABLE;

    @Option(
            names = "--leader-timeout-ms",
            paramLabel = "N",
            description = "how long a request may be pending before the replica suspects the leader, in"
                    + " milliseconds (default: ${DEFAULT-VALUE})")
    private int leaderTimeoutMillis =
            Math.toIntExact(EngineSettings.DEFAULT.leaderTimeout().toMillis());

    @Option(
            names = "--leader-term-ms",
            paramLabel = "N",
            description = "how long a replica leads before leadership rotates, in milliseconds; at least the leader"
                    + " timeout (default: ${DEFAULT-VALUE})")
    private int leaderTermMillis =
            Math.toIntExact(EngineSettings.DEFAULT.leaderTerm().toMillis());

    @Option(
            names = "--confirm-date",
            paramLabel = "YYYY-MM-DD",
            description = "confirm today's date; required if the group was stopped for more than "
                    + EngineSettings.CLOCK_JUMP_DAYS_MAX + " days, because a jump of the group's time cannot be undone")
    private LocalDate confirmedDate = LocalDate.EPOCH;

    @Option(
            names = "--lost-voter",
            paramLabel = "ID=YYYY-MM-DD",
            description = "start without this absent voter, although the folder is empty or stale; give today's date."
                    + " Commands that only that voter holds are lost")
    private Map<Integer, LocalDate> lostVoters = new TreeMap<>();

    @Option(
            names = StandardServices.ALLOW_SHORT_PERIODS,
            description = "start on an empty folder although group.yaml has a paymentRetention below a day, or"
                    + " responseSeconds below 60")
    boolean allowsShortPeriods;

    /** All but the identity. */
    ReplicaOptions options() {
        EngineSettings settings = EngineSettings.DEFAULT
                .withLeaderTimeout(Duration.ofMillis(leaderTimeoutMillis))
                .withLeaderTerm(Duration.ofMillis(leaderTermMillis))
                .withConfirmedTime(confirmedDate.atStartOfDay(ZoneOffset.UTC).toInstant());
        ReplicaOptions options = ReplicaOptions.DEFAULT.withSettings(settings).withLostVoters(lostVoters);
        options = listen.map(Address::parse).map(options::withListen).orElse(options);
        options = data.map(options::withData).orElse(options);
        options = history.map(options::withHistory).orElse(options);
        options = historyMaxAge
                .map(RetentionLimitParser::age)
                .map(options::withHistoryMaxAge)
                .orElse(options);
        options = historyMaxSize
                .map(RetentionLimitParser::bytes)
                .map(options::withHistoryMaxBytes)
                .orElse(options);
        return (isHistoryOff ? options.withoutHistory() : options).withDurability(durability);
    }
}
