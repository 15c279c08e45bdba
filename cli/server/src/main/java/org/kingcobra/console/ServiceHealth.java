package org.kingcobra.console;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import com.google.common.collect.Multiset;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.execution.typed.ListLateWork.LateWork;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.console.ConsoleSnapshot.AssetState;
import org.kingcobra.console.DetectionReader.Detections;
import org.kingcobra.console.Finding.Kind;
import org.kingcobra.console.Finding.Owner;
import org.kingcobra.court.MemberRecord;
import org.kingcobra.fusion.service.ChannelSummary;
import org.kingcobra.fusion.service.ChannelSummary.Condition;
import org.kingcobra.fusion.service.FusionRequests.ChannelOverview;
import org.kingcobra.fusion.service.FusionRequests.GetSummaries;
import org.kingcobra.market.MarketCommands.ListTypes;
import org.kingcobra.market.MarketCommands.TypeSupply;
import org.kingcobra.market.MarketLimits;

/**
 * The findings in the services, with the facts that they need. They are part of the {@link Assessment}, and each replica reports
 * them as metrics.
 *
 * @param names the operator's names for keys
 * @param channels those that most need attention; empty if the group has no fusion service
 * @param types the first {@value #TYPES_MAX}, by number
 * @param members empty if the group has no court
 * @param assets a sample; empty if the group has no ledger
 * @param detections the sensors and keys that fusion and the court have detected
 */
public record ServiceHealth(
        Instant now,
        Map<ClientId, String> names,
        Optional<ChannelOverview> channels,
        List<TypeSupply> types,
        Optional<MemberSample> members,
        WaitingWork waiting,
        List<AssetState> assets,
        Detections detections) {
    /** A client can define any number of types, so only this many are read. */
    static final int TYPES_MAX = 4 * MarketLimits.LISTED_TYPES;

    private static final Set<Kind> FUSION_KINDS = Sets.immutableEnumSet(
            Kind.STALE_CHANNEL,
            Kind.EQUIVOCATING_SENSOR,
            Kind.ALARMED_SENSOR,
            Kind.SILENT_SENSOR,
            Kind.DRIFTING_SENSOR,
            Kind.DETECTION_OFF);

    /** Rounds close by agreed time, which is behind the reader's clock. */
    private static final Duration CLOCK_SLACK = Duration.ofSeconds(10);

    /**
     * Reads the services that the group has, with their detections.
     *
     * @throws org.kingcobra.bft.ClientException if the group does not answer
     */
    public static ServiceHealth read(QuerySource source, Map<ClientId, String> names, Instant now) {
        List<TypeSupply> types = Lookups.pages(
                source, MarketLimits.LISTED_TYPES, TYPES_MAX, last -> new ListTypes(last.map(TypeSupply::type)));
        Optional<ChannelOverview> channels = readChannels(source, names);
        Optional<MemberSample> members = MemberSample.read(source, names.keySet(), types);
        Detections detections = new DetectionReader(source, names).read(channels, members, now);
        WaitingWork waiting = WaitingWork.read(source, names, now);
        return new ServiceHealth(now, names, channels, types, members, waiting, AssetPages.sample(source), detections);
    }

    /** The health of services that nobody has read, apart from these parts. */
    public static ServiceHealth of(WaitingWork waiting, List<Finding> findings) {
        Detections detections = new Detections(findings, List.of(), Map.of(), /* mayOmitKeys= */ false);
        return new ServiceHealth(
                Instant.EPOCH, Map.of(), Optional.empty(), List.of(), Optional.empty(), waiting, List.of(), detections);
    }

    private static Optional<ChannelOverview> readChannels(QuerySource source, Map<ClientId, String> names) {
        List<List<ClientId>> parts = Lists.partition(List.copyOf(names.keySet()), GetSummaries.OWNERS_MAX);
        return (parts.isEmpty() ? Stream.of(List.<ClientId>of()) : parts.stream())
                .flatMap(owners -> Lookups.findIn(source, new GetSummaries(owners)).stream())
                .reduce((one, other) -> {
                    Map<String, ChannelSummary> byName = new TreeMap<>();
                    Iterables.concat(one.listed(), other.listed()).forEach(each -> byName.put(each.channel(), each));
                    return new ChannelOverview(other.total(), List.copyOf(byName.values()));
                });
    }

    private List<MemberRecord> memberRecords() {
        return members.map(MemberSample::records).orElse(List.of());
    }

    List<ChannelSummary> listedChannels() {
        return channels.map(ChannelOverview::listed).orElse(List.of());
    }

    /** Whether channels of some condition fill their list, so that further ones may have warnings. */
    private boolean mayOmitChannels() {
        Multiset<Condition> troubled = listedChannels().stream()
                .filter(this::needsAttention)
                .map(ChannelSummary::condition)
                .collect(Collectors.toCollection(HashMultiset::create));
        return listedChannels().size() < channelCount()
                && troubled.entrySet().stream()
                        .anyMatch(each -> each.getCount() >= ChannelOverview.LISTED_PER_CONDITION);
    }

    int channelCount() {
        return channels.map(ChannelOverview::total).orElse(0);
    }

    boolean needsAttention(ChannelSummary channel) {
        return channel.condition() != Condition.HEALTHY || isStale(channel);
    }

    /** All warnings. Those on the subjects of named owners come first. */
    public List<Finding> warnings() {
        Predicate<ClientId> maySell =
                key -> members.map(sample -> sample.sellers().contains(key)).orElse(true);
        return Streams.concat(
                        detections.findings().stream(),
                        assets.stream()
                                .filter(each -> !each.supply().isConserved())
                                .map(each -> Finding.about(
                                        Kind.UNBALANCED_ASSET,
                                        each.asset().name(),
                                        each.supply().toString())),
                        waiting.warnings(now),
                        listedChannels().stream().filter(this::isStale).map(this::stale),
                        listedChannels().stream()
                                .filter(ChannelSummary::isDetectionOff)
                                .map(this::undetected),
                        types.stream()
                                .filter(type -> type.providers().size() < MarketLimits.LISTED_PROVIDERS)
                                .filter(type -> type.providers().stream().noneMatch(maySell))
                                .map(this::unsold),
                        memberRecords().stream()
                                .flatMap(member -> member.availability().attendance().stream()
                                        .filter(attendance -> attendance.isSilent(now))
                                        .map(attendance -> silent(member.key(), attendance))))
                .sorted(Comparator.comparing(Finding::owner).thenComparing(Finding::name))
                .toList();
    }

    /** The warnings that deserve an alert. */
    public List<Finding> alerts() {
        return warnings().stream()
                .filter(warning -> !isExpected(warning.kind()))
                .toList();
    }

    /** Each new group has a roll of arbiters, which need not run until somebody uses the court. */
    boolean isExpected(Kind kind) {
        return kind == Kind.SILENT_ARBITER
                && members.isPresent()
                && memberRecords().stream()
                        .allMatch(member -> member.availability()
                                .attendance()
                                .filter(attendance -> attendance.lastSeen().isEmpty() && attendance.missedPanels() == 0)
                                .isPresent());
    }

    /** The number in a kind's headline. */
    String count(Kind kind, int count) {
        boolean mayOmit = switch (kind) {
            case TYPE_WITHOUT_SELLERS -> types.size() >= TYPES_MAX;
            case QUEUE_BACKLOG -> waiting.queues().size() >= MarketLimits.LISTED_QUEUES;
            case SUBSCRIPTION_LAG -> waiting.subscriptions().size() >= MarketLimits.LISTED_SUBSCRIPTIONS;
            case SUSPENDED_KEY -> detections.mayOmitKeys();
            default -> FUSION_KINDS.contains(kind) && mayOmitChannels();
        };
        Stream<MemberRecord> arbiters = memberRecords().stream()
                .filter(member -> member.availability().attendance().isPresent());
        return (mayOmit ? "At least " : "")
                + Html.number(count)
                + switch (kind) {
                    case STALE_CHANNEL -> " of " + Html.count(channelCount(), "channel");
                    case TYPE_WITHOUT_SELLERS -> " of " + Html.count(types.size(), "type");
                    case SILENT_ARBITER -> " of " + Html.count(arbiters.count(), "arbiter");
                    default -> "";
                };
    }

    /** The operator's next step. Rounds that a failing listener has not heard can fill its service's storage quota. */
    String advice(Kind kind) {
        String owners = listedChannels().stream()
                .filter(channel ->
                        kind == Kind.ALARMED_SENSOR && channel.faults().alarmed() > 0)
                .flatMap(channel -> channel.service().stream())
                .distinct()
                .collect(Collectors.joining(" or "));
        if (!owners.isEmpty()) {
            return "Its readings still count: repair the device, or switch it off. To exclude it from a channel of the service "
                    + owners + ", send a command of that service that calls ExcludeSensor."
                    + " If it has none, add one as docs/explanation/fusion.md shows.";
        }
        String failing = waiting.failing().stream()
                .map(LateWork::owner)
                .filter(owner -> kind == Kind.STALE_CHANNEL && hasStaleChannel(owner))
                .collect(Collectors.joining(", "));
        return failing.isEmpty()
                ? kind.advice
                : "First fix the failing handler of " + failing + ". Check the sensors if a channel stays stale.";
    }

    private boolean hasStaleChannel(String service) {
        return listedChannels().stream()
                .anyMatch(channel -> isStale(channel) && channel.service().equals(Optional.of(service)));
    }

    /** Whether three rounds in a row were due, and none has a value. A channel without a period is never stale. */
    boolean isStale(ChannelSummary channel) {
        return channel.staleAt().filter(at -> now.isAfter(at.plus(CLOCK_SLACK))).isPresent();
    }

    private Finding undetected(ChannelSummary channel) {
        String reason = "too few sensors report, so a false reading raises no alarm";
        return Finding.about(Kind.DETECTION_OFF, channel.channel(), Owner.of(channel, names), reason);
    }

    Finding stale(ChannelSummary channel) {
        return Finding.about(
                Kind.STALE_CHANNEL,
                channel.channel(),
                Owner.of(channel, names),
                channel.lastFused().map(at -> "last value " + Html.age(at, now)).orElse("no value yet")
                        + (channel.faults().alarmed() > channel.tau() ? "; more than tau sensors are alarmed" : ""));
    }

    private Finding unsold(TypeSupply type) {
        int offers = type.providers().size();
        String reason = offers == 0 ? "no offer" : Html.count(offers, "offer") + ", but no seller in good standing";
        String number = Integer.toString(type.type().number());
        Owner owner = Owner.of(type.definer(), names);
        return new Finding(
                Kind.TYPE_WITHOUT_SELLERS, number, type.name(), owner, Optional.empty(), reason, Optional.empty());
    }

    /** Only the authority enrolls arbiters. */
    private Finding silent(ClientId arbiter, MemberRecord.Attendance attendance) {
        String name = names.getOrDefault(arbiter, arbiter.abbreviated());
        String reason = absence(attendance, now);
        return new Finding(
                Kind.SILENT_ARBITER,
                arbiter.toHex(),
                name,
                Owner.NAMED,
                Optional.empty(),
                reason,
                Optional.of(arbiter));
    }

    static String absence(MemberRecord.Attendance attendance, Instant now) {
        int missed = attendance.missedPanels();
        return attendance.lastSeen().map(at -> "last seen " + Html.age(at, now)).orElse("never seen")
                + (missed > 0 ? "; missed " + Html.count(missed, "panel") : "");
    }
}
