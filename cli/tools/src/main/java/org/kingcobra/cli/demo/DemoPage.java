package org.kingcobra.cli.demo;

import java.util.List;
import org.kingcobra.console.ConsolePage;
import org.kingcobra.console.ConsoleSnapshot;
import org.kingcobra.console.Html;
import org.kingcobra.demo.Cloud;
import org.kingcobra.demo.CloudReport;
import org.kingcobra.demo.Population;
import org.kingcobra.demo.Scorecard;

/** The console's page of a cloud, with one section that no console can have: the comparison with the true offenders. */
final class DemoPage {
    private static final List<String> COLUMNS =
            List.of("Offence", "Ground", "Offenders", "Caught", "Precision", "Recall", "Delay in rounds");

    private DemoPage() {}

    static String of(Population population, Cloud cloud, CloudReport report) {
        ConsolePage.Section detection = new ConsolePage.Section(
                "detection",
                "Detection",
                report.setting() + " The table compares the group's convictions with the true offenders of seed "
                        + population.seed() + ". " + DemoText.errors(population, report.score()),
                Html.table(
                        COLUMNS,
                        report.score().offences().stream().map(DemoPage::cells).toList()));
        return ConsolePage.html(ConsoleSnapshot.read(cloud.reader(), cloud.names(), cloud.end()), List.of(detection));
    }

    private static List<Object> cells(Scorecard.Row row) {
        return List.of(
                row.name(),
                DemoText.ground(row),
                row.offenders(),
                row.caught(),
                DemoText.percent(row.precision()),
                DemoText.percent(row.recall()),
                DemoText.delay(row));
    }
}
