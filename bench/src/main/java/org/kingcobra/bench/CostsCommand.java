package org.kingcobra.bench;

import java.util.List;
import java.util.concurrent.Callable;
import org.kingcobra.bench.cost.CostTable;
import org.kingcobra.bench.cost.CourtCosts;
import org.kingcobra.bench.cost.EventNetCosts;
import org.kingcobra.bench.cost.ExchangeCosts;
import org.kingcobra.bench.cost.FusionCosts;
import org.kingcobra.bench.cost.IdempotencyCosts;
import org.kingcobra.bench.cost.LedgerCosts;
import org.kingcobra.bench.cost.MarketCosts;
import org.kingcobra.bench.cost.TransactionCosts;
import org.kingcobra.cli.ExitCode;
import org.kingcobra.cli.ProgressPrinter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
        name = "costs",
        description = "Measures what the dearest envelope of each command costs one replica, worst first.",
        mixinStandardHelpOptions = true,
        footer = {
            "",
            "docs/costs.md says what bounds each command.",
            "",
            "Exit status: 0 if no envelope costs more than 100 ms of processor time in one batch, else 1."
        })
@SuppressWarnings("NullAway.Init") // picocli sets the fields before the call
final class CostsCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Option(
            names = "--only",
            paramLabel = "TEXT",
            defaultValue = "",
            description = "only commands with this in their row, such as \"ledger hold\"")
    private String only;

    @Override
    public Integer call() {
        ProgressPrinter progress = new ProgressPrinter(spec.commandLine().getErr());
        List<CostTable.Cost> costs = CostTable.measure(
                List.of(
                        LedgerCosts.COMMANDS,
                        TransactionCosts.COMMANDS,
                        TransactionCosts.WITH_PROOF_OF_WORK,
                        EventNetCosts.COMMANDS,
                        IdempotencyCosts.COMMANDS,
                        FusionCosts.COMMANDS,
                        MarketCosts.COMMANDS,
                        ExchangeCosts.COMMANDS,
                        CourtCosts.COMMANDS,
                        CourtCosts.OF_ONE_ARBITER),
                only,
                progress::at);
        spec.commandLine().getOut().print(CostTable.text(costs));
        spec.commandLine().getOut().flush();
        return costs.stream().anyMatch(CostTable.Cost::isTooDear) ? ExitCode.FOUND_WRONG : ExitCode.OK;
    }
}
