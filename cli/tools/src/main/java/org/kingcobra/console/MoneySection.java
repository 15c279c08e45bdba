package org.kingcobra.console;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.console.ConsolePage.Section;
import org.kingcobra.console.ConsoleSnapshot.MoneyState;
import org.kingcobra.court.Court;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Supply;
import org.kingcobra.mac.economy.flow.MoneyFlowGraph;
import org.kingcobra.picture.FlowPicture;

/** The supply of money, and its flow between keys. */
final class MoneySection {
    private static final int FLOWS_SHOWN = 5;
    private static final ClientId COURT = Money.account(Court.TAG);

    private final MoneyState money;
    private final KeyNames names;

    /** The flow without the court. Everybody pays it a bond, which would hide the trade. */
    private final MoneyFlowGraph<ClientId> trade;

    MoneySection(MoneyState money, KeyNames names) {
        this.money = money;
        this.names = names;
        MoneyFlowGraph.Builder<ClientId> builder = MoneyFlowGraph.builder();
        money.flow().edges().stream()
                .filter(edge -> !edge.payer().equals(COURT) && !edge.payee().equals(COURT))
                .forEach(edge -> builder.add(edge.payer(), edge.payee(), edge.amount(), edge.payments()));
        trade = builder.build();
    }

    Section section() {
        Supply supply = money.supply();
        return new Section(
                "money",
                "Money",
                "The flow adds up each coin that has changed hands between participants. Minting is left out, and so are the court's bonds, fees and payouts.",
                Html.of(
                        "<div class='figures'>{}{}</div>{}{}{}",
                        Stream.of(
                                figure("minted", supply.minted()),
                                figure("held", supply.held()),
                                figure("in escrow", supply.escrowed()),
                                figure("retired", supply.retired())),
                        Stream.of(COURT)
                                .filter(money.flow()::contains)
                                .flatMap(court -> Stream.of(
                                        figure("paid to the court", money.flow().inflow(court)),
                                        figure("paid by the court", money.flow().outflow(court)))),
                        Html.when(
                                !supply.isConserved(),
                                "<p class='todo'>These sums do not add up. Stop the clients, and keep the replicas' folders.</p>"),
                        Html.when(
                                money.hopsRead() < money.hops(),
                                "<p class='todo'>The flow covers only the first {} of {} hops. {}</p>",
                                Html.number(money.hopsRead()),
                                Html.number(money.hops()),
                                money.hopsRead() < ConsoleReader.HOPS_MAX
                                        ? "The console is reading the others."
                                        : "Run 'kingcobra flow' on a backup to see all."),
                        trade.volume() == 0
                                ? Html.of("<p class='none'>No participant has paid another.</p>")
                                : flow()));
    }

    private static Html figure(String label, long value) {
        return Html.of("<div class='card'><b>{}</b><small>{}</small></div>", Html.number(value), label);
    }

    private Html flow() {
        return Html.of(
                "<div class='card flow' id='flow'>{}</div><h3>Largest flows</h3>{}",
                Html.trusted(FlowPicture.svg(trade.contract(names::text), Set.of())),
                Html.table(
                        List.of("Payer", "Payee", "Amount"),
                        trade.edges().stream()
                                .sorted(Comparator.comparingLong(edge -> -edge.amount()))
                                .limit(FLOWS_SHOWN)
                                .map(edge -> List.of(
                                        names.of(edge.payer()), names.of(edge.payee()), Html.number(edge.amount())))
                                .toList()));
    }
}
