package org.kingcobra.console;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.EvidenceClass;
import org.kingcobra.console.Finding.Kind;
import org.kingcobra.console.Finding.Owner;
import org.kingcobra.court.CourtCommands.ListSuspended;
import org.kingcobra.court.CourtCommands.LookUpMember;
import org.kingcobra.court.CourtLimits;
import org.kingcobra.court.MemberRecord;
import org.kingcobra.court.Verdict;
import org.kingcobra.fusion.service.ChannelRules;
import org.kingcobra.fusion.service.ChannelSummary;
import org.kingcobra.fusion.service.ChannelSummary.Condition;
import org.kingcobra.fusion.service.FusionRequests.ChannelOverview;
import org.kingcobra.fusion.service.FusionRequests.ChannelSensors;
import org.kingcobra.fusion.service.FusionRequests.GetSensors;
import org.kingcobra.fusion.service.SensorRecord;

/**
 * Finds the sensors and keys that fusion and the court have detected, in one pass.
 *
 * <p>Anybody can create channels and get free keys suspended, so the work for those is limited. The {@link MemberSample} adds
 * the arbiters and the recently convicted members. No limit applies to named keys, and the channels of services and named owners have their own places in the overview. Therefore no client can hide a named owner's channel.
 */
public final class DetectionReader {
    /**
     * The findings, with the records that were read for them.
     *
     * @param channels the troubled ones first
     * @param mayOmitKeys whether further keys may be suspended
     */
    public record Detections(
            List<Finding> findings,
            List<ChannelSensors> channels,
            Map<ClientId, MemberRecord> keys,
            boolean mayOmitKeys) {}

    /** The most sensors that are read in the channels of unknown clients. */
    private static final int OTHER_SENSORS_MAX = 16_384;

    static final int SUSPENDED_KEYS_MAX = 2 * CourtLimits.LISTED_MEMBERS;

    private final QuerySource source;
    private final Map<ClientId, String> named;

    /** The operator's names, and those of the sensors that a named owner has chosen. */
    private final Map<ClientId, String> names;

    private final List<Finding> found = new ArrayList<>();
    private final List<ChannelSensors> channels = new ArrayList<>();
    private final Map<ClientId, MemberRecord> records = new TreeMap<>();

    DetectionReader(QuerySource source, Map<ClientId, String> named) {
        this.source = source;
        this.named = named;
        names = new TreeMap<>(named);
    }

    Detections read(Optional<ChannelOverview> overview, Optional<MemberSample> members, Instant now) {
        overview.map(ChannelOverview::listed).ifPresent(this::readChannels);
        boolean mayOmitKeys = members.isPresent() && readCourt(members.get().records());
        // An older shortage no longer says how long ids are remembered now.
        Lookups.findIn(source, new IdempotencyService.LookUpShortWindow())
                .flatMap(last -> last)
                .filter(window ->
                        window.at().plus(IdempotencyService.DEFAULT_RETENTION).isAfter(now))
                .map(window -> "a client with little storage has forgotten request ids after "
                        + window.age().toHours() + " hours instead of " + IdempotencyService.REMEMBERED.toDays()
                        + " days")
                .ifPresent(reason -> found.add(Finding.about(Kind.SHORT_ID_WINDOW, IdempotencyService.NAME, reason)));
        return new Detections(found, channels, records, mayOmitKeys);
    }

    /** A healthy channel of a named key is read too, because it names the sensors that the court still holds. */
    private void readChannels(List<ChannelSummary> listed) {
        int otherSensors = 0;
        for (ChannelSummary channel :
                ImmutableList.sortedCopyOf(Comparator.comparing(ChannelSummary::condition), listed)) {
            if (channel.condition() == Condition.HEALTHY && !named.containsKey(channel.owner())) {
                continue;
            }
            Owner owner = Owner.of(channel, named);
            otherSensors += owner == Owner.NAMED ? 0 : channel.sensors();
            if (owner == Owner.NAMED || otherSensors <= OTHER_SENSORS_MAX) {
                Lookups.findIn(source, new GetSensors(channel.channel()))
                        .ifPresent(sensors -> addSensors(sensors, owner));
            } else if (channel.faults().alarmed() > 0) {
                addSensor(
                        Kind.ALARMED_SENSOR, channel.channel() + "/*", owner, Optional.empty(), Verdict.FALSE_READINGS);
            }
        }
    }

    private void addSensors(ChannelSensors channel, Owner owner) {
        channels.add(channel);
        for (int index = 0; index < channel.records().size(); index++) {
            SensorRecord record = channel.records().get(index);
            ChannelRules.Sensor sensor = channel.config().sensor(index);
            String name = channel.config().channel() + "/" + sensor.name();
            if (named.containsKey(channel.config().owner())
                    && record.counts().alarms() + record.counts().equivocations() > 0) {
                names.putIfAbsent(sensor.id(), name);
            }
            BiConsumer<Kind, String> add =
                    (kind, reason) -> addSensor(kind, name, owner, Optional.of(sensor.id()), reason);
            if (record.counts().equivocations() > 0) {
                add.accept(Kind.EQUIVOCATING_SENSOR, Verdict.SENSOR_EQUIVOCATION);
            }
            if (record.contract().isAlarmed()) {
                add.accept(Kind.ALARMED_SENSOR, Verdict.FALSE_READINGS);
            } else if (record.isSilent()) {
                add.accept(
                        Kind.SILENT_SENSOR, "no usable reading in the last " + SensorRecord.SILENT_ROUNDS + " rounds");
            } else if (record.drift().isDrifting()) {
                add.accept(
                        Kind.DRIFTING_SENSOR, "it reads too " + (record.drift().offsetMicros() > 0 ? "high" : "low"));
            }
        }
    }

    private void addSensor(Kind kind, String name, Owner owner, Optional<ClientId> key, String reason) {
        Optional<EvidenceClass> evidence = switch (kind) {
            case EQUIVOCATING_SENSOR -> Optional.of(EvidenceClass.PROOF);
            case ALARMED_SENSOR -> Optional.of(EvidenceClass.STATISTICAL);
            default -> Optional.empty();
        };
        found.add(new Finding(kind, name, name, owner, evidence, reason, key));
    }

    /** Returns whether further keys may be suspended. */
    private boolean readCourt(List<MemberRecord> members) {
        List<MemberRecord> suspended = Lookups.pages(
                source,
                CourtLimits.LISTED_MEMBERS,
                SUSPENDED_KEYS_MAX,
                last -> new ListSuspended(last.map(MemberRecord::key)));
        Iterables.concat(members, suspended).forEach(record -> records.put(record.key(), record));
        if (suspended.size() >= SUSPENDED_KEYS_MAX) {
            names.keySet().forEach(key -> records.computeIfAbsent(key, absent -> source.call(new LookUpMember(key))));
        }
        for (MemberRecord record : records.values()) {
            Optional<MemberRecord.Sentence> sentence = record.integrity().sentence();
            sentence.ifPresent(each -> addKey(Kind.SUSPENDED_KEY, record, each.evidenceClass(), each.offense()));
            record.track().namedFor().stream()
                    .filter(offense -> sentence.filter(each -> each.offense().equals(offense))
                            .isEmpty())
                    .forEach(offense -> addKey(Kind.ALARMED_MEMBER, record, EvidenceClass.STATISTICAL, offense));
        }
        return suspended.size() >= SUSPENDED_KEYS_MAX;
    }

    private void addKey(Kind kind, MemberRecord record, EvidenceClass evidence, String offense) {
        ClientId key = record.key();
        Owner unnamed = record.name().isEmpty() ? Owner.OTHER : Owner.BONDED;
        Owner owner =
                names.containsKey(key) || record.availability().attendance().isPresent() ? Owner.NAMED : unnamed;
        String name = names.getOrDefault(key, key.abbreviated());
        found.add(new Finding(kind, key.toHex(), name, owner, Optional.of(evidence), offense, Optional.of(key)));
    }
}
