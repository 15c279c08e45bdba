package org.kingcobra.bench;

import com.google.common.collect.ImmutableMap;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.kingcobra.bench.ledger.CoinHolders;
import org.kingcobra.bench.measure.BenchRow;
import org.kingcobra.bench.measure.InterleavedRuns.Entrant;
import org.kingcobra.bench.measure.LoadFailedException;
import org.kingcobra.bench.measure.Pipeline;
import org.kingcobra.bench.measure.WindowPlan;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.ReplicaGroup;

/** Measures many coins among many people. The coin's holder signs each move. This part has no peer. */
final class CirculationSection {
    private static final int PEOPLE = 256;

    /** How transfers become envelopes. */
    private enum Way {
        /** Each command carries its transfers in columns, and each envelope carries one command. */
        COLUMNS(2_000, 64, 1, 2),
        /** Each transfer is a separate call. The client batches the pending calls while an envelope is in flight. */
        CALLS(1, 128_000, 4_000, 1);

        private final int transfersPerCommand;
        private final int commandsUnanswered;
        private final int commandsPerEnvelopeMax;
        private final int envelopesInFlight;

        Way(int transfersPerCommand, int commandsUnanswered, int commandsPerEnvelopeMax, int envelopesInFlight) {
            this.transfersPerCommand = transfersPerCommand;
            this.commandsUnanswered = commandsUnanswered;
            this.commandsPerEnvelopeMax = commandsPerEnvelopeMax;
            this.envelopesInFlight = envelopesInFlight;
        }

        ClientOptions clientOptions() {
            return EchoLoad.PIPELINED.clientOptions().withEnvelopes(envelopesInFlight, commandsPerEnvelopeMax);
        }

        Pipeline load(ReplicaGroup group, int coins) {
            return new Pipeline(
                    new Pipeline.Shape(1, commandsUnanswered, transfersPerCommand),
                    new Circulation(group, PEOPLE, coins, transfersPerCommand));
        }

        @Override
        public String toString() {
            return this == COLUMNS
                    ? String.format(Locale.ROOT, "%,d transfers a signed envelope", transfersPerCommand)
                    : "single calls gathered by the client";
        }
    }

    List<BenchRow> run(BenchRun benchRun) {
        return Stream.of(Way.values()).flatMap(way -> measure(way, benchRun)).toList();
    }

    private static Stream<BenchRow> measure(Way way, BenchRun benchRun) {
        String name = "ours-circulation-" + way.name().toLowerCase(Locale.ROOT);
        if (!benchRun.wants(name)) {
            return Stream.empty();
        }
        HeapBudget budget = HeapBudget.here(BenchRun.REPLICAS);
        int coins = budget.coins(benchRun.scale().coins());
        WindowPlan wanted = benchRun.scale().circulationPace();
        if (coins < Circulation.coinsMin(PEOPLE, way.transfersPerCommand)) {
            throw new LoadFailedException(
                    "too few coins: expected at least " + Circulation.coinsMin(PEOPLE, way.transfersPerCommand)
                            + " coins, got " + coins + ": raise --coins or the heap");
        }
        try (ReplicaGroup group = benchRun.group(way.clientOptions(), CoinHolders.ledger())) {
            Pipeline load = way.load(group, coins);

            benchRun.report("warming up " + name);
            double rate = load.run(wanted.warmupNanos()).perSecond();
            int windows = budget.windows(coins, rate, wanted);
            WindowPlan pace = new WindowPlan(windows, wanted.windowMillis(), 0);
            return benchRun
                    .contest(pace, new Entrant(name, title(way, coins, windows, wanted), "transfers", load))
                    .stream()
                    .map(row -> row.with(parameters(way, coins, windows, wanted)));
        }
    }

    private static String title(Way way, int coins, int windows, WindowPlan pace) {
        return String.format(
                Locale.ROOT,
                "circulation: %d people, %,d coins, %s, at most %,d transfers unanswered; %d windows of %,d ms after %,d ms",
                PEOPLE,
                coins,
                way,
                way.commandsUnanswered * way.transfersPerCommand,
                windows,
                pace.windowMillis(),
                pace.warmupMillis());
    }

    private static ImmutableMap<String, Integer> parameters(Way way, int coins, int windows, WindowPlan pace) {
        return ImmutableMap.<String, Integer>builder()
                .put("people", PEOPLE)
                .put("coins", coins)
                .put("transfersPerCommand", way.transfersPerCommand)
                .put("commandsPerEnvelopeMax", way.commandsPerEnvelopeMax)
                .put("commandsUnanswered", way.commandsUnanswered)
                .put("windows", windows)
                .put("windowMillis", pace.windowMillis())
                .put("warmupMillis", pace.warmupMillis())
                .buildOrThrow();
    }
}
