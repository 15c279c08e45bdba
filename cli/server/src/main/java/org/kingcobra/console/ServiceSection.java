package org.kingcobra.console;

import com.google.common.collect.ImmutableMultiset;
import com.google.common.collect.Multiset;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.model.GroupSize;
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
final class ServiceSection {
    private static final Set<String> STANDARD = Set.of(
            Ledger.NAME,
            FusionService.NAME,
            MarketService.NAME,
            Court.NAME,
            StockExchange.NAME,
            EventNetService.NAME,
            IdempotencyService.NAME);

    private record Running(String name, int version, long sinceSequence) {}

    private final GroupSize size;
    private final List<GroupStatus.SelfReport> reports;

    ServiceSection(GroupStatus status) {
        size = status.size();
        reports = status.replicas().stream()
                .filter(GroupStatus.MemberStatus::votes)
                .flatMap(voter -> voter.report().stream())
                .toList();
    }

    Optional<Section> section() {
        Multiset<Running> reported = reports.stream()
                .flatMap(report -> report.services().stream()
                        .map(each -> new Running(each.name(), each.activeVersion(), each.sinceSequence()))
                        .distinct())
                .collect(ImmutableMultiset.toImmutableMultiset());
        List<List<Html>> rows = reported.elementSet().stream()
                .filter(each ->
                        each.version > 0 && !STANDARD.contains(each.name) && reported.count(each) >= size.oneCorrect())
                .sorted(Comparator.comparing(Running::name))
                .map(each -> List.of(
                        Html.of("<b>{}</b>", each.name),
                        Html.of("{}", each.version),
                        Html.of("batch {}", Html.number(each.sinceSequence)),
                        stored(each.name)))
                .toList();
        Html table = Html.table(List.of("Service", "Version", "Since", "Stored"), rows);
        return Section.of(rows, "services", "Services", "The group's own services, without the standard ones.", table);
    }

    /** The median of at least 2f+1 reports lies between two correct ones. */
    private Html stored(String service) {
        List<Usage> all = reports.stream()
                .flatMap(report -> Stream.ofNullable(report.storage().get(service)))
                .toList();
        return all.size() <= 2 * size.f()
                ? Html.of("<span class='dim'>not reported</span>")
                : Html.used(median(all, Usage::bytes), median(all, Usage::capacityBytes), Html::bytes);
    }

    private static long median(List<Usage> all, ToLongFunction<Usage> part) {
        return all.stream().mapToLong(part).sorted().toArray()[all.size() / 2];
    }
}
