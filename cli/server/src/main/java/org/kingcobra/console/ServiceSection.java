package org.kingcobra.console;

import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.model.Usage;
import org.kingcobra.bft.status.GroupStatus;
import org.kingcobra.bft.time.EventNetService;
import org.kingcobra.console.ConsolePage.Section;
import org.kingcobra.court.Court;
import org.kingcobra.fusion.service.FusionService;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.exchange.StockExchange;
import org.kingcobra.market.MarketService;

/** The user's active services. A row needs f+1 voters, so a faulty replica cannot invent a service or a version. */
record ServiceSection(GroupStatus status) {
    private static final Set<String> STANDARD = Set.of(
            Ledger.NAME,
            FusionService.NAME,
            MarketService.NAME,
            Court.NAME,
            StockExchange.NAME,
            EventNetService.NAME,
            IdempotencyService.NAME);

    private record Running(String name, int version, long sinceSequence) {}

    Optional<Section> section() {
        List<GroupStatus.SelfReport> reports = status.replicas().stream()
                .filter(GroupStatus.MemberStatus::votes)
                .flatMap(voter -> voter.report().stream())
                .toList();
        // The median of at least 2f+1 reports lies between two correct ones.
        Map<String, Usage> stores = reports.size() > 2 * status.size().f()
                ? StorageUse.of(status, List.of()).stores()
                : Map.of();
        Multiset<Running> reported = reports.stream()
                .flatMap(report -> report.services().stream()
                        .map(each -> new Running(each.name(), each.activeVersion(), each.sinceSequence()))
                        .distinct())
                .collect(ImmutableMultiset.toImmutableMultiset());
        List<List<Html>> rows = reported.elementSet().stream()
                .filter(each -> each.version > 0 && !STANDARD.contains(each.name))
                .filter(each -> reported.count(each) >= status.size().oneCorrect())
                .sorted(Comparator.comparing(Running::name))
                .map(each -> List.of(
                        Html.of("<b>{}</b>", each.name),
                        Html.of("{}", each.version),
                        Html.of("batch {}", Html.number(each.sinceSequence)),
                        Optional.ofNullable(stores.get(each.name))
                                .map(use -> Html.used(use.bytes(), use.capacityBytes(), Html::bytes))
                                .orElse(Html.of("<span class='dim'>not reported</span>"))))
                .toList();
        Html table = Html.table(List.of("Service", "Version", "Since", "Stored"), rows);
        return Section.of(rows, "services", "Services", "The group's own services, without the standard ones.", table);
    }
}
