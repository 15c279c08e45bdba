package org.kingcobra.console;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.EvidenceClass;
import org.kingcobra.console.ServiceWarning.Kind;
import org.kingcobra.console.ServiceWarning.Owner;
import org.kingcobra.court.CourtCommands.ListSuspended;
import org.kingcobra.court.CourtCommands.LookUpMember;
import org.kingcobra.court.CourtLimits;
import org.kingcobra.court.MemberRecord;
import org.kingcobra.court.Verdict;
import org.kingcobra.fusion.service.ChannelSummary;
import org.kingcobra.fusion.service.ChannelSummary.Condition;
import org.kingcobra.fusion.service.FusionRequests.ChannelSensors;
import org.kingcobra.fusion.service.FusionRequests.GetSensors;
import org.kingcobra.fusion.service.SensorRecord;

/**
 * Finds the sensors and keys that fusion and the court have detected, in one pass.
 *
 * <p>Anybody can create channels and get free keys suspended, so the work for those is limited. The {@link MemberSample} adds
 * the arbiters and the recently convicted members. No limit applies to named keys, and the channels of services and named owners have their own places in the overview. Therefore no client can hide a named owner's channel.
 */
final class DetectionReader {
    /** The most sensors that are read in the channels of unknown clients. */
    private static final int OTHER_SENSORS_MAX = 16_384;

    static final int SUSPENDED_KEYS_MAX = 2 * CourtLimits.LISTED_MEMBERS;

    private final QuerySource source;
    private final ServiceHealth overview;

    /** The operator's names, and those of the sensors that a named owner has chosen. */
    private final Map<ClientId, String> names;

    private final List<ServiceWarning> found = new ArrayList<>();

    private DetectionReader(QuerySource source, ServiceHealth overview) {
        this.source = source;
        this.overview = overview;
        names = new TreeMap<>(overview.names());
    }

    static List<ServiceWarning> read(QuerySource source, ServiceHealth overview) {
        DetectionReader reader = new DetectionReader(source, overview);
        reader.readChannels();
        overview.members().map(MemberSample::records).ifPresent(reader::readCourt);
        return List.copyOf(reader.found);
    }

    /** A healthy channel of a named key is read too, because it names the sensors that the court still holds. */
    private void readChannels() {
        int otherSensors = 0;
        for (ChannelSummary channel : ImmutableList.sortedCopyOf(
                Comparator.comparing(ChannelSummary::condition), overview.listedChannels())) {
            if (channel.condition() == Condition.HEALTHY && !overview.names().containsKey(channel.owner())) {
                continue;
            }
            Owner owner = Owner.of(channel, overview.names());
            otherSensors += owner == Owner.NAMED ? 0 : channel.sensors();
            if (owner == Owner.NAMED || otherSensors <= OTHER_SENSORS_MAX) {
                Lookups.findIn(source, new GetSensors(channel.channel()))
                        .ifPresent(sensors -> addSensors(sensors, owner));
            } else if (channel.faults().alarmed() > 0) {
                addSensor(
                        Kind.ALARMED_SENSOR,
                        channel.channel() + "/*",
                        owner,
                        EvidenceClass.STATISTICAL,
                        Verdict.FALSE_READINGS);
            }
        }
    }

    private void addSensors(ChannelSensors channel, Owner owner) {
        for (int index = 0; index < channel.records().size(); index++) {
            SensorRecord record = channel.records().get(index);
            String name = channel.config().channel() + "/"
                    + channel.config().sensor(index).name();
            if (overview.names().containsKey(channel.config().owner())
                    && record.counts().alarms() + record.counts().equivocations() > 0) {
                names.putIfAbsent(channel.config().sensor(index).id(), name);
            }
            if (record.counts().equivocations() > 0) {
                addSensor(Kind.EQUIVOCATING_SENSOR, name, owner, EvidenceClass.PROOF, Verdict.SENSOR_EQUIVOCATION);
            }
            if (record.contract().isAlarmed()) {
                addSensor(Kind.ALARMED_SENSOR, name, owner, EvidenceClass.STATISTICAL, Verdict.FALSE_READINGS);
            } else if (record.isSilent()) {
                String reason = "no usable reading in the last " + SensorRecord.SILENT_ROUNDS + " rounds";
                found.add(ServiceWarning.about(Kind.SILENT_SENSOR, name, owner, reason));
            } else if (record.drift().isDrifting()) {
                String reason = "its readings are biased in one direction";
                found.add(ServiceWarning.about(Kind.DRIFTING_SENSOR, name, owner, reason));
            }
        }
    }

    private void addSensor(Kind kind, String name, Owner owner, EvidenceClass evidence, String reason) {
        found.add(new ServiceWarning(kind, name, name, owner, Optional.of(evidence), reason));
    }

    private void readCourt(List<MemberRecord> members) {
        List<MemberRecord> suspended = Lookups.pages(
                source,
                CourtLimits.LISTED_MEMBERS,
                SUSPENDED_KEYS_MAX,
                last -> new ListSuspended(last.map(MemberRecord::key)));
        Map<ClientId, MemberRecord> records = new TreeMap<>();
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
    }

    private void addKey(Kind kind, MemberRecord record, EvidenceClass evidence, String offense) {
        ClientId key = record.key();
        Owner unnamed = record.name().isEmpty() ? Owner.OTHER : Owner.BONDED;
        Owner owner =
                names.containsKey(key) || record.availability().attendance().isPresent() ? Owner.NAMED : unnamed;
        found.add(new ServiceWarning(
                kind, key.toHex(), names.getOrDefault(key, key.abbreviated()), owner, Optional.of(evidence), offense));
    }
}
