package org.kingcobra.console;

import com.google.common.collect.Streams;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Standing;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.console.ServiceWarning.Kind;
import org.kingcobra.console.ServiceWarning.Owner;
import org.kingcobra.court.CourtCommands.ListMembers;
import org.kingcobra.court.CourtCommands.LookUpRules;
import org.kingcobra.court.CourtLimits;
import org.kingcobra.court.MemberRecord;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ChannelSummary;
import org.kingcobra.fusion.service.FusionRequests.GetSummaries;
import org.kingcobra.request.MarketCommands.ListTypes;
import org.kingcobra.request.MarketCommands.TypeSupply;
import org.kingcobra.request.MarketLimits;

/**
 * The one rule for the warnings of the console, a replica's metrics and {@code kingcobra status}, with the facts that it needs.
 *
 * @param names the operator's names for keys
 * @param channels empty if the group has no fusion service
 * @param members empty if the group has no court
 * @param detections the warnings on single sensors, and on keys that the court has detected
 */
public record ServiceHealth(
        Instant now,
        Map<ClientId, String> names,
        Optional<List<ChannelSummary>> channels,
        List<TypeSupply> types,
        Optional<List<MemberRecord>> members,
        List<ServiceWarning> detections) {
    static final int MISSED_ROUNDS = 3;

    /** Rounds close by agreed time, which is behind the reader's clock. */
    private static final Duration CLOCK_SLACK = Duration.ofSeconds(10);

    /**
     * Reads the services that the group has, with their detections.
     *
     * @throws org.kingcobra.bft.ClientException if the group does not answer
     */
    public static ServiceHealth read(Client client, Map<ClientId, String> names, Instant now) {
        return readFrom(client::call, names, now);
    }

    /** As {@link #read}, from any source. */
    public static ServiceHealth readFrom(QuerySource source, Map<ClientId, String> names, Instant now) {
        ServiceHealth overview = readOverview(source, names, now);
        return new ServiceHealth(
                now,
                names,
                overview.channels,
                overview.types,
                overview.members,
                DetectionReader.read(source, overview));
    }

    /** Leaves out the detections, which have their own sections in the console. It takes two queries, and one for each page of types and of members. */
    static ServiceHealth readOverview(QuerySource source, Map<ClientId, String> names, Instant now) {
        return new ServiceHealth(
                now,
                names,
                Lookups.findIn(source, new GetSummaries()),
                Lookups.pages(
                        source,
                        MarketLimits.LISTED_TYPES,
                        Integer.MAX_VALUE,
                        last -> new ListTypes(last.map(TypeSupply::type))),
                Lookups.findIn(source, new LookUpRules())
                        .map(unused -> Lookups.pages(
                                source,
                                CourtLimits.LISTED_MEMBERS,
                                Integer.MAX_VALUE,
                                last -> new ListMembers(last.map(MemberRecord::key)))),
                List.of());
    }

    /** All warnings. Those on the subjects of named owners come first. */
    public List<ServiceWarning> warnings() {
        Set<ClientId> good = members.orElse(List.of()).stream()
                .filter(member -> member.standing() == Standing.GOOD)
                .map(MemberRecord::key)
                .collect(Collectors.toSet());
        Predicate<ClientId> maySell = key -> members.isEmpty() || good.contains(key);
        return Streams.concat(
                        detections.stream(),
                        channels.orElse(List.of()).stream()
                                .filter(this::isStale)
                                .map(this::stale),
                        types.stream()
                                .filter(type -> type.providers().stream().noneMatch(maySell))
                                .map(this::unsold),
                        members.orElse(List.of()).stream()
                                .flatMap(member -> member.availability().attendance().stream()
                                        .filter(attendance -> attendance.isSilent(now))
                                        .map(attendance -> silent(member.key(), attendance))))
                .sorted(Comparator.comparing(ServiceWarning::owner).thenComparing(ServiceWarning::name))
                .toList();
    }

    /** The warnings that deserve an alert. Each new group has a roll of arbiters, which need not run until somebody uses the court. */
    public List<ServiceWarning> alerts() {
        boolean isCourtUnused = members.isPresent()
                && members.get().stream()
                        .allMatch(member -> member.availability()
                                .attendance()
                                .filter(attendance -> attendance.lastSeen().isEmpty() && attendance.missedPanels() == 0)
                                .isPresent());
        return warnings().stream()
                .filter(warning -> !isCourtUnused || warning.kind() != Kind.SILENT_ARBITER)
                .toList();
    }

    /** The warnings of each kind that has some. */
    public Map<Kind, List<ServiceWarning>> warningsByKind() {
        return warnings().stream()
                .collect(Collectors.groupingBy(
                        ServiceWarning::kind, () -> new EnumMap<>(Kind.class), Collectors.toList()));
    }

    /** Says how many subjects of a kind have a warning. */
    public String headline(Kind kind, int count) {
        long arbiters = members.orElse(List.of()).stream()
                .filter(member -> member.availability().attendance().isPresent())
                .count();
        String are = count == 1 ? " is" : " are";
        String of = Html.number(count) + " of ";
        return switch (kind) {
            case STALE_CHANNEL -> of + Html.count(channels.orElse(List.of()).size(), "channel") + are + " stale";
            case TYPE_WITHOUT_SELLERS -> of + Html.count(types.size(), "type") + are + " without sellers";
            case SILENT_ARBITER -> of + Html.count(arbiters, "arbiter") + are + " silent";
            case SUSPENDED_KEY -> Html.count(count, "key") + are + " suspended";
            case ALARMED_MEMBER -> Html.count(count, "alarm") + are + " raised against members";
            case EQUIVOCATING_SENSOR -> Html.count(count, "sensor") + " signed two readings for one round";
            case ALARMED_SENSOR -> Html.count(count, "sensor") + are + " alarmed";
            case SILENT_SENSOR -> Html.count(count, "sensor") + are + " silent";
            case DRIFTING_SENSOR -> Html.count(count, "sensor") + are + " drifting";
        };
    }

    /** Whether three rounds in a row were due, and none has a value. A channel without a period is never stale. */
    boolean isStale(ChannelSummary channel) {
        ChannelRules.CloseRule rule = channel.closeRule();
        Instant last =
                channel.lastFused().filter(channel.configured()::isBefore).orElse(channel.configured());
        return rule.hasPeriod()
                && now.isAfter(rule.dueAt(rule.roundAt(last) + MISSED_ROUNDS).plus(CLOCK_SLACK));
    }

    private ServiceWarning stale(ChannelSummary channel) {
        return new ServiceWarning(
                Kind.STALE_CHANNEL,
                channel.channel(),
                channel.channel(),
                Owner.of(channel.owner(), names),
                Optional.empty(),
                channel.lastFused().map(at -> "last value " + Html.age(at, now)).orElse("no value yet")
                        + (channel.alarmed() > channel.tau() ? "; more than tau sensors are alarmed" : ""));
    }

    private ServiceWarning unsold(TypeSupply type) {
        return new ServiceWarning(
                Kind.TYPE_WITHOUT_SELLERS,
                Integer.toString(type.type().number()),
                type.name(),
                Owner.of(type.definer(), names),
                Optional.empty(),
                type.providers().isEmpty()
                        ? "no offer"
                        : Html.count(type.providers().size(), "offer") + ", but no seller in good standing");
    }

    /** Only the authority enrols arbiters. */
    private ServiceWarning silent(ClientId arbiter, MemberRecord.Attendance attendance) {
        int missed = attendance.missedPanels();
        return new ServiceWarning(
                Kind.SILENT_ARBITER,
                arbiter.toHex(),
                names.getOrDefault(arbiter, arbiter.abbreviated()),
                Owner.NAMED,
                Optional.empty(),
                attendance
                                .lastSeen()
                                .map(at -> "last seen " + Html.age(at, now))
                                .orElse("never seen")
                        + (missed > 0 ? "; missed " + Html.count(missed, "panel") : ""));
    }
}
