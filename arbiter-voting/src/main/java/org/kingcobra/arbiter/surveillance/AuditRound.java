package org.kingcobra.arbiter.surveillance;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Joiner;
import com.google.common.math.LongMath;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.kingcobra.arbiter.surveillance.wire.AuditFindings;
import org.kingcobra.arbiter.surveillance.wire.MemberCycle;
import org.kingcobra.arbiter.surveillance.wire.MemberFlow;
import org.kingcobra.arbiter.surveillance.wire.SectorView;
import org.kingcobra.request.RequestService;
import org.kingcobra.request.ServiceOffer;

/** Applies the indicators to one round of a sector. Members are named by their place in the sector. */
final class AuditRound {
    private final Sector sector;
    private final SectorView records;
    private final AuditFindings findings;
    private final List<Optional<Long>> quotes;

    AuditRound(Sector sector, SectorView records, AuditFindings findings, RequestService market) {
        this.sector = sector;
        this.records = records;
        this.findings = findings;
        int size = sector.members().size();
        checkArgument(
                findings.getFlowsCount() == size && findings.getCyclesCount() <= size,
                "expected %s flows and at most as many cycles",
                size);
        quotes = sector.members().stream()
                .map(member -> market.offer(sector.type(), member).map(ServiceOffer::price))
                .toList();
    }

    boolean cyclesAreOnRecord() {
        return findings.getCyclesList().stream()
                .map(MemberCycle::getMembersList)
                .allMatch(this::isOnRecord);
    }

    private boolean isOnRecord(List<Integer> cycle) {
        return cycle.size() <= quotes.size()
                && cycle.stream().allMatch(member -> member >= 0 && member < quotes.size())
                && IntStream.range(0, cycle.size()).allMatch(i -> paidToNext(cycle, i) > 0);
    }

    private long paidToNext(List<Integer> cycle, int place) {
        return records.getMembers(cycle.get(place)).getOverpaid(cycle.get((place + 1) % cycle.size()));
    }

    /** What was observed, if it flags the member. */
    Optional<String> flag(int member, Indicator indicator) {
        return switch (indicator) {
            case PARITY -> parity(member);
            case PEER_PRICE -> peerPrice(member);
            case GAIN_CYCLE -> gainCycle(member);
            case FLOW_ANOMALY -> flowAnomaly(member);
        };
    }

    private Optional<String> parity(int member) {
        long value = sector.norms().valueMax();
        return Optional.of(records.getMembers(member).getHighestCharge())
                .filter(charge -> sector.norms().isExcessive(charge, value))
                .map(charge -> "charged " + charge + " for a reply worth at most " + value);
    }

    /** With an honest majority of quotes, the median is at least the quote of one honest peer. */
    private Optional<String> peerPrice(int member) {
        List<Long> peers = IntStream.range(0, quotes.size())
                .filter(peer -> peer != member)
                .mapToObj(quotes::get)
                .filter(Optional::isPresent)
                .map(Optional::get)
                .sorted()
                .toList();
        if (peers.size() <= 2 * sector.corruptMax()) {
            return Optional.empty();
        }
        long median = peers.get(peers.size() / 2);
        return quotes.get(member)
                .filter(quote -> sector.norms().isExcessive(quote, median))
                .map(quote ->
                        "quoted " + quote + " against a median of " + median + " among " + peers.size() + " peers");
    }

    private Optional<String> gainCycle(int member) {
        return findings.getCyclesList().stream()
                .map(MemberCycle::getMembersList)
                .filter(cycle -> cycle.contains(member))
                .findFirst()
                .map(cycle -> "paid " + paidToNext(cycle, cycle.indexOf(member)) + " for a reply worth at most "
                        + sector.norms().valueMax() + ", in the cycle of members "
                        + Joiner.on(", ").join(cycle));
    }

    /** Returning a gift never lifts the net payments above their earlier peak, however late it happens. */
    private Optional<String> flowAnomaly(int member) {
        MemberFlow flow = findings.getFlows(member);
        long unexplained = Math.min(
                flow.getDirectPayments(),
                LongMath.saturatedSubtract(
                        flow.getNetOffMarket(), records.getMembers(member).getNetOffMarketPeak()));
        return flow.getRoundTripOutlier() && unexplained > sector.norms().directPaymentsMax()
                ? Optional.of("paid " + unexplained + " directly, with an outlying share of round trips in hops "
                        + (records.getSector().getLastHop() + 1) + " to " + findings.getLastHop())
                : Optional.empty();
    }
}
