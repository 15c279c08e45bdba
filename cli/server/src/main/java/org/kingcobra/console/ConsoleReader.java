package org.kingcobra.console;

import com.google.common.collect.ImmutableSortedSet;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.kingcobra.advice.Merit;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.console.ConsoleSnapshot.AssetState;
import org.kingcobra.console.ConsoleSnapshot.ChannelState;
import org.kingcobra.console.ConsoleSnapshot.CourtState;
import org.kingcobra.console.ConsoleSnapshot.MoneyState;
import org.kingcobra.court.CourtCommands.ListConvictions;
import org.kingcobra.court.CourtCommands.ListLifts;
import org.kingcobra.court.CourtCommands.LookUpRules;
import org.kingcobra.court.CourtCommands.LookUpTree;
import org.kingcobra.court.CourtCommands.StoredCitation;
import org.kingcobra.court.CourtLimits;
import org.kingcobra.court.CourtRules;
import org.kingcobra.court.Verdict;
import org.kingcobra.court.client.CourtReader;
import org.kingcobra.fusion.service.ChannelSummary;
import org.kingcobra.fusion.service.FusionRequests.GetLatest;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.LedgerQueries;
import org.kingcobra.mac.LedgerQueries.BalancesOf;
import org.kingcobra.mac.LedgerQueries.LookUpAsset;
import org.kingcobra.mac.LedgerQueries.RecentPayments;
import org.kingcobra.mac.Payment;

/**
 * Reads snapshots of one group, with queries only. It keeps the immutable records, so a later read fetches only new
 * convictions. It is for one thread.
 */
public final class ConsoleReader {
    public static final int OPEN_CASES_MAX = 24;
    public static final int CONVICTIONS_MAX = 512;
    public static final int DECISIONS_MAX = 48;

    public static final int CHANNELS_MAX = 4;

    /** The top of the reporting tree that the console draws. */
    static final int TREE_MAX = CourtLimits.LISTED_MEMBERS;

    /** Merit needs all citations, so the console omits it if there are more. */
    private static final int CITATIONS_MAX = 8 * CourtLimits.LISTED_CITATIONS;

    private static final int ROUNDS_SHOWN = 32;
    private static final Duration MERIT_AGE_MAX = Duration.ofMinutes(1);

    private final Client client;
    private final CourtReader court;
    private final Set<ClientId> seeds;

    private List<Verdict> convictions = List.of();
    private List<Merit.Score<ClientId>> merit = List.of();
    private Instant meritDue = Instant.MIN;

    /** The seeds are the keys that the operator trusts, from which merit is computed. */
    public ConsoleReader(Client client, Set<ClientId> seeds) {
        this.client = client;
        this.court = new CourtReader(client);
        this.seeds = ImmutableSortedSet.copyOf(seeds);
    }

    /**
     * Reads the group, and waits for it. After a failure, the next call resumes without loss.
     *
     * @param names the operator's own names for keys
     * @throws org.kingcobra.bft.ClientException if the group does not answer
     * @throws RefusedException if it refuses a query of a service that it has
     */
    public ConsoleSnapshot read(Map<ClientId, String> names, Instant now) {
        ServiceHealth health = ServiceHealth.read(client::call, names, now);
        return new ConsoleSnapshot(
                client.groupId(),
                Optional.of(now),
                Optional.empty(),
                Optional.empty(),
                Optional.of(client.faultRecord()),
                client.reportedReplicas(),
                health.members().map(members -> readCourt(members, now)),
                health,
                readChannels(health),
                Optional.of(health.assets()).filter(assets -> !assets.isEmpty()).map(this::readMoney),
                Optional.empty(),
                Lookups.ifGoverning(new GroupAuthority(client)::forecasts));
    }

    /** Payments have their numbers in common, whatever their assets. */
    private MoneyState readMoney(List<AssetState> assets) {
        List<Payment> newest = assets.stream()
                .filter(each -> each.supply().minted() > 0)
                .map(each ->
                        new RecentPayments(Optional.empty(), 0).in(each.asset().name()))
                .flatMap(query -> client.call(query).payments().stream())
                .sorted(Comparator.comparingLong(Payment::number).reversed())
                .limit(LedgerQueries.PAGE_PAYMENTS)
                .toList();
        return new MoneyState(newest, hasPartialView(client));
    }

    /** Whether some accounts and cases are hidden from a client. Only a reader of all accounts may see the authority's. */
    public static boolean hasPartialView(Client client) {
        return client.submit(new BalancesOf(List.of(ClientId.AUTHORITY))).join().is(CoreStatus.NOT_A_READER);
    }

    /** The members come before the convictions, so that the verdict of each sentence is there. */
    private CourtState readCourt(MemberSample sample, Instant now) {
        readConvictions();
        CourtRules rules = client.call(new LookUpRules());
        if (!now.isBefore(meritDue)) {
            merit = readMerit(now);
            meritDue = now.plus(MERIT_AGE_MAX);
        }
        return new CourtState(
                sample.count(),
                sample.records(),
                Lookups.find(client, new LookUpAsset(rules.asset()))
                        .orElseGet(() -> new Asset(rules.asset(), rules.authority(), 0, Long.MAX_VALUE)),
                court.openCases(OPEN_CASES_MAX),
                convictions,
                court.decisions(DECISIONS_MAX),
                client.call(new ListLifts()),
                client.call(new LookUpTree()).stream().limit(TREE_MAX).toList(),
                merit);
    }

    /** A conviction never changes, and a later one has a higher number. */
    private void readConvictions() {
        long known = convictions.isEmpty() ? 0 : convictions.getFirst().number();
        List<Verdict> fresh = new ArrayList<>();
        int pageEnd = 0;
        while (fresh.size() == pageEnd && pageEnd < CONVICTIONS_MAX) {
            long before = fresh.isEmpty() ? Long.MAX_VALUE : fresh.getLast().number();
            client.call(new ListConvictions(before)).stream()
                    .filter(verdict -> verdict.number() > known)
                    .forEach(fresh::add);
            pageEnd += CourtLimits.LISTED_CASES;
        }
        convictions = Stream.concat(fresh.stream(), convictions.stream())
                .limit(CONVICTIONS_MAX)
                .toList();
    }

    private List<Merit.Score<ClientId>> readMerit(Instant now) {
        if (seeds.isEmpty()) {
            return List.of();
        }
        List<StoredCitation> all = court.citations(CITATIONS_MAX + 1);
        if (all.size() > CITATIONS_MAX) {
            return List.of();
        }
        List<Merit.Citation<ClientId>> citations = all.stream()
                .map(stored -> new Merit.Citation<>(
                        stored.from(), stored.to(), stored.rating(), stored.at().toEpochMilli()))
                .toList();
        List<ClientId> citing = citations.stream()
                .map(Merit.Citation::from)
                .filter(seeds::contains)
                .distinct()
                .toList();
        return citing.isEmpty()
                ? List.of()
                : Merit.of(citations, citing, now.toEpochMilli()).ranking();
    }

    /** The channels of services and named owners come first, and among them those with an alarm. */
    private List<ChannelState> readChannels(ServiceHealth health) {
        return health.listedChannels().stream()
                .sorted(Comparator.comparing((ChannelSummary channel) -> Finding.Owner.of(channel, health.names()))
                        .thenComparing(ChannelSummary::condition))
                .limit(CHANNELS_MAX)
                .map(channel -> new GetLatest(channel.channel(), ROUNDS_SHOWN, Optional.empty()))
                .flatMap(latest -> ChannelState.read(client, latest).stream())
                .toList();
    }
}
