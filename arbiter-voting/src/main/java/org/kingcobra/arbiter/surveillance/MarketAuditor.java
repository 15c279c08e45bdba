package org.kingcobra.arbiter.surveillance;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.math.LongMath;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.kingcobra.arbiter.surveillance.wire.AuditFindings;
import org.kingcobra.arbiter.surveillance.wire.AuditResult;
import org.kingcobra.arbiter.surveillance.wire.MemberCycle;
import org.kingcobra.arbiter.surveillance.wire.MemberFlow;
import org.kingcobra.arbiter.surveillance.wire.MemberState;
import org.kingcobra.arbiter.surveillance.wire.SectorView;
import org.kingcobra.arbiter.surveillance.wire.SurveillanceCommand;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.mac.CoinMove;
import org.kingcobra.mac.HopReader;
import org.kingcobra.mac.MacClient;
import org.kingcobra.mac.economy.flow.FlowAnomaly;
import org.kingcobra.mac.economy.flow.MoneyFlowGraph;
import org.kingcobra.mac.ledger.HopKind;
import org.kingcobra.request.TypeId;

/**
 * The authority's client of the {@link SurveillanceService}. It does the graph work that is too expensive for a
 * command. All methods block and fail as {@link Client#execute} does. A refusal is a
 * {@link Reply.CommandFailedException} with a {@link SurveillanceStatus}. It keeps no state.
 */
public final class MarketAuditor {
    /**
     * A flag against a member in the round that just ended.
     *
     * @param alarm whether the score reached the threshold, so that the arbiters got the evidence
     */
    public record Signal(ClientId member, Indicator indicator, int scoreBits, boolean alarm, String observation) {}

    private final Client client;

    public MarketAuditor(Client client) {
        this.client = client;
    }

    /** Starts a round under these terms. Remaining members keep their scores; the open round is not judged. */
    public void watch(Sector sector) {
        execute(SurveillanceCommand.newBuilder().setWatch(sector.toWire()));
    }

    /** Forgets a sector and its scores. */
    public void unwatch(TypeId type) {
        execute(SurveillanceCommand.newBuilder().setUnwatch(type.number()));
    }

    /** Ends the sector's round and returns its flags. It streams all hops of the ledger once. */
    public List<Signal> audit(TypeId type) {
        try {
            // Revenue is read before the hops. A sale in between then looks like a gift, which favours the member.
            SectorView records =
                    SectorView.parseFrom(client.read(SurveillanceService.TAG, Codec.LONG.encode((long) type.number()))
                            .orThrow()
                            .result());
            HopReader hops = new MacClient(client).hops();
            List<MemberCycle> cycles = cycles(records);
            AuditFindings.Builder findings = AuditFindings.newBuilder()
                    .setType(type.number())
                    .setRound(records.getSector().getRound())
                    .setLastHop(hops.total())
                    .addAllFlows(flows(records, cycles, hops))
                    .addAllCycles(cycles);
            return AuditResult.parseFrom(
                            execute(SurveillanceCommand.newBuilder().setAudit(findings)))
                    .getSignalsList()
                    .stream()
                    .map(one -> new Signal(
                            new ClientId(one.getMember()),
                            Indicator.valueOf(one.getIndicator()),
                            one.getScoreBits(),
                            one.getAlarm(),
                            one.getObservation()))
                    .toList();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("expected an answer of this version of market surveillance", e);
        }
    }

    private static List<MemberFlow> flows(SectorView records, List<MemberCycle> cycles, HopReader hops) {
        List<ClientId> members = Sector.of(records.getSector().getTerms()).members();
        Map<ClientId, Integer> places = Maps.toMap(members, members::indexOf);
        long[] direct = new long[members.size()];
        long[] net = records.getMembersList().stream()
                .mapToLong(MemberState::getRevenue)
                .toArray();
        MoneyFlowGraph.Builder<ClientId> round = MoneyFlowGraph.builder();
        // No member may stop the audit by making the round's volume overflow.
        long valueMax = Long.MAX_VALUE
                / 2
                / Math.max(1, hops.total() - records.getSector().getLastHop());
        while (hops.hasNext()) {
            CoinMove move = hops.next();
            if (!move.kind().isSpentByHolder() || move.payer().equals(move.payee())) {
                continue;
            }
            int payer = places.getOrDefault(move.payer(), -1);
            int payee = places.getOrDefault(move.payee(), -1);
            boolean isOfThisRound = move.hop() > records.getSector().getLastHop()
                    && move.sequence() > records.getSector().getTermsSequence();
            if (isWatched(records, payee, move)) {
                net[payee] = LongMath.saturatedSubtract(net[payee], move.value());
            }
            if (isWatched(records, payer, move) && move.kind() == HopKind.TRANSFERRED) {
                net[payer] = LongMath.saturatedAdd(net[payer], move.value());
                direct[payer] = LongMath.saturatedAdd(direct[payer], isOfThisRound ? move.value() : 0);
            }
            if (isOfThisRound && (isWatched(records, payer, move) || isWatched(records, payee, move))) {
                round.add(move.payer(), move.payee(), Math.min(move.value(), valueMax));
            }
        }
        // The round trips of a ring, which is flagged already, would mask those of other members.
        List<ClientId> peers = new ArrayList<>(members);
        cycles.forEach(cycle -> peers.removeAll(Lists.transform(cycle.getMembersList(), members::get)));
        List<ClientId> outliers = Lists.transform(
                FlowAnomaly.among(round.build(), peers, FlowAnomaly.Measure.ROUND_TRIP), FlowAnomaly::party);
        return IntStream.range(0, members.size())
                .mapToObj(i -> MemberFlow.newBuilder()
                        .setDirectPayments(direct[i])
                        .setNetOffMarket(net[i])
                        .setRoundTripOutlier(outliers.contains(members.get(i)))
                        .build())
                .toList();
    }

    private static boolean isWatched(SectorView records, int place, CoinMove move) {
        return place >= 0 && move.sequence() >= records.getMembers(place).getJoinedSequence();
    }

    /** A cycle through each member who is on one. Every recorded purchase is above the value, so each cycle gains. */
    private static List<MemberCycle> cycles(SectorView records) {
        Set<Integer> covered = new TreeSet<>();
        List<MemberCycle> cycles = new ArrayList<>();
        for (int member = 0; member < records.getMembersCount(); member++) {
            List<Integer> cycle = covered.contains(member) ? List.of() : shortestCycle(records, member);
            if (covered.addAll(cycle)) {
                cycles.add(MemberCycle.newBuilder().addAllMembers(cycle).build());
            }
        }
        return cycles;
    }

    /** By breadth-first search. Empty if the member is on no cycle. */
    private static List<Integer> shortestCycle(SectorView records, int member) {
        Set<Integer> reached = new TreeSet<>();
        Queue<List<Integer>> paths = new ArrayDeque<>(List.of(List.of(member)));
        while (!paths.isEmpty()) {
            List<Integer> path = paths.remove();
            MemberState buyer = records.getMembers(path.get(path.size() - 1));
            if (buyer.getOverpaid(member) > 0) {
                return path;
            }
            for (int seller = 0; seller < records.getMembersCount(); seller++) {
                if (buyer.getOverpaid(seller) > 0 && reached.add(seller)) {
                    paths.add(ImmutableList.<Integer>builder()
                            .addAll(path)
                            .add(seller)
                            .build());
                }
            }
        }
        return List.of();
    }

    private ByteString execute(SurveillanceCommand.Builder command) {
        return client.execute(SurveillanceService.TAG, command.build().toByteString())
                .orThrow()
                .result();
    }
}
