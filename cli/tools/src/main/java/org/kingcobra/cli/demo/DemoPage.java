package org.kingcobra.cli.demo;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.console.ConsolePage;
import org.kingcobra.console.ConsoleSnapshot;
import org.kingcobra.console.Html;
import org.kingcobra.court.Court;
import org.kingcobra.demo.Cloud;
import org.kingcobra.demo.CloudReport;
import org.kingcobra.demo.Population;
import org.kingcobra.mac.Hop;
import org.kingcobra.mac.MacClient;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Payment;
import org.kingcobra.mac.economy.flow.MoneyFlowGraph;
import org.kingcobra.picture.FlowPicture;

/** The console's page of a cloud, with the comparison with the true offenders, and the flow of all money. */
final class DemoPage {
    private static final int FLOWS_LISTED = 5;

    private DemoPage() {}

    static String of(Population population, Cloud cloud, CloudReport report) {
        ConsolePage.Section detection = new ConsolePage.Section(
                "detection",
                "Detection",
                report.setting() + " The table compares the group's convictions with the true offenders of seed "
                        + population.seed() + ". " + DemoText.errors(population, report.score()),
                Html.table(
                        DemoText.HEADINGS,
                        report.score().offenses().stream().map(DemoText::cells).toList()));
        return ConsolePage.html(
                ConsoleSnapshot.read(cloud.reader(), cloud.names(), cloud.end()),
                List.of(detection, flow(cloud)),
                FlowPicture.styleSheet());
    }

    /** It reads all hops, which a live console cannot afford. Everybody pays the court a bond, which would hide the trade. */
    private static ConsolePage.Section flow(Cloud cloud) {
        ClientId court = Money.account(Court.TAG);
        Map<ClientId, String> names = cloud.names();
        MoneyFlowGraph<String> trade = MoneyFlowGraph.of(new MacClient(cloud.reader())
                        .hops()
                        .map(Hop::payment)
                        .filter(payment -> payment.kind() != Payment.Kind.MINTED
                                && !payment.from().equals(payment.to())
                                && !payment.from().equals(court)
                                && !payment.to().equals(court))
                        .iterator())
                .contract(key -> names.getOrDefault(key, key.abbreviated()));
        List<List<Object>> largest = trade.edges().stream()
                .sorted(Comparator.comparingLong(edge -> -edge.amount()))
                .limit(FLOWS_LISTED)
                .map(edge -> List.<Object>of(edge.payer(), edge.payee(), edge.amount()))
                .toList();
        return new ConsolePage.Section(
                "flow",
                "Flow",
                "The money that has changed hands, without minting and without the court's bonds, fees and payouts. The table has the largest flows.",
                Html.of(
                        "<div class='card flow'>{}</div><br>{}",
                        Html.trusted(FlowPicture.svg(trade, Set.of())),
                        Html.table(List.of("Payer", "Payee", "Amount"), largest)));
    }
}
