package org.kingcobra.sim.internal.model;

import static org.kingcobra.sim.internal.model.CoreRefusal.require;

import com.google.common.collect.Comparators;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.util.wire.AnnouncementProto;
import org.kingcobra.bft.internal.util.wire.FingerprintProto;
import org.kingcobra.bft.internal.util.wire.ServiceProto;
import org.kingcobra.bft.internal.wire.UpgradeProto;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.status.ServiceStatus;

/** The model of announcements and of the active versions (docs/internals/protocol.md, rule 19). */
final class ModelVersions {
    private static final int ANNOUNCEMENT_BYTES_MAX = 20 << 10;

    /** One version of a service, with all that a replica's code must have to run it. */
    private record Version(
            int tag,
            String name,
            ByteString configuration,
            int number,
            Set<String> collections,
            Map<String, Long> schema) {
        static Version of(ServiceProto service, int number) {
            return new Version(
                    service.getTag(),
                    service.getName(),
                    service.getConfiguration(),
                    number,
                    Set.of(),
                    schemaOf(service, number));
        }

        Version with(Set<String> required) {
            return new Version(tag, name, configuration, number, required, schema);
        }

        boolean isRunBy(ServiceProto code) {
            return of(code, number).with(collections).equals(this)
                    && code.getOldestVersion() <= number
                    && number <= code.getNewestVersion()
                    && code.getCollectionsList().containsAll(collections);
        }
    }

    private final ModelMembers members;
    private final Map<ClientId, List<ServiceProto>> announcements = new TreeMap<>();
    private final Set<ClientId> announcers = new TreeSet<>();
    private final Map<Integer, Version> active = new TreeMap<>();
    private final Map<Integer, Long> since = new TreeMap<>();
    /** The versions with which the present batch began. */
    private final Map<Integer, Version> running = new TreeMap<>();

    private boolean isRecorded;
    private boolean hasNews;

    ModelVersions(ModelMembers members) {
        this.members = members;
    }

    private static Map<String, Long> schemaOf(ServiceProto service, int version) {
        Map<String, Long> hashes = new TreeMap<>();
        service.getSchemaList().stream()
                .filter(each -> each.getSince() <= version)
                .forEach(each -> hashes.put(each.getName(), each.getHash()));
        hashes.values().removeIf(hash -> hash == 0);
        return hashes;
    }

    private static int numberOf(@Nullable Version version) {
        return version == null ? 0 : version.number;
    }

    int running(int tag) {
        return numberOf(running.get(tag));
    }

    void announce(ClientId key, AnnouncementProto announcement) {
        require(announcement.getSerializedSize() <= ANNOUNCEMENT_BYTES_MAX, CoreRefusal.ANNOUNCEMENT_TOO_LARGE);
        int lastTag = 0;
        for (ServiceProto service : announcement.getServicesList()) {
            require(service.getTag() > lastTag && isWellFormed(service), CoreRefusal.ANNOUNCEMENT_MALFORMED);
            lastTag = service.getTag();
        }
        announcements.put(key, announcement.getServicesList());
        announcers.add(key);
        hasNews = true;
    }

    private static boolean isWellFormed(ServiceProto service) {
        return service.getConfiguration().size() == Digest.BYTES
                && service.getOldestVersion() >= 1
                && service.getOldestVersion() <= service.getNewestVersion()
                && Comparators.isInStrictOrder(
                        service.getSchemaList(),
                        Comparator.comparing(FingerprintProto::getName).thenComparingInt(FingerprintProto::getSince));
    }

    /** The announcement of each voter; an empty one for a voter that has made none. */
    private Stream<List<ServiceProto>> announcementsOf(Configuration configuration) {
        return configuration.voters().stream()
                .map(replicaId ->
                        announcements.getOrDefault(configuration.key(replicaId).orElseThrow(), List.of()));
    }

    private Stream<ServiceProto> announced(Configuration configuration, int tag) {
        return announcementsOf(configuration).flatMap(List::stream).filter(service -> service.getTag() == tag);
    }

    private List<ServiceProto> runners(Configuration configuration, Version version) {
        return announced(configuration, version.tag).filter(version::isRunBy).toList();
    }

    /** A switch must leave the voters of the next batch able to run, and those of the newest configuration too. */
    private Stream<Configuration> deciding(long sequence) {
        return Stream.of(members.at(sequence + 1), members.newest());
    }

    /** A later version of a service keeps its name, its configuration and its collections. */
    private Version successor(ServiceProto announced, int number) {
        Version wanted = Version.of(announced, number);
        Version old = active.get(wanted.tag);
        return old == null
                ? wanted
                : new Version(old.tag, old.name, old.configuration, number, old.collections, wanted.schema);
    }

    Runnable order(UpgradeProto upgrade, long sequence) {
        int current = numberOf(active.get(upgrade.getTag()));
        require(upgrade.getVersion() >= Math.max(1, current), CoreRefusal.VERSION_GOES_BACK);
        if (upgrade.getVersion() == current) {
            return () -> {};
        }
        Optional<Version> next = announced(members.at(sequence + 1), upgrade.getTag())
                .map(service -> successor(service, upgrade.getVersion()))
                .filter(version -> deciding(sequence)
                        .allMatch(each -> runners(each, version).size() >= ModelMembers.quorumOf(each)))
                .findFirst();
        require(isRecorded && next.isPresent(), CoreRefusal.VERSION_LACKS_A_QUORUM);
        return () -> enter(next.orElseThrow(), sequence);
    }

    /** The version gains the collections that all its runners declare, if more than f of them have no newer version. */
    private void enter(Version version, long sequence) {
        Configuration next = members.at(sequence + 1);
        List<ServiceProto> runners = runners(next, version);
        Set<String> shared = new TreeSet<>(runners.get(0).getCollectionsList());
        runners.forEach(runner -> shared.retainAll(runner.getCollectionsList()));
        long exact = runners.stream()
                .filter(runner -> runner.getNewestVersion() == version.number)
                .count();
        active.put(version.tag, exact > ModelMembers.faultsOf(next) ? version.with(shared) : version);
        since.put(version.tag, sequence + 1);
    }

    /** The standard services switch with the release, from its first batch on, whatever the replicas have announced. */
    void enterRelease(List<ServiceProto> standard, long sequence) {
        for (ServiceProto service : standard) {
            if (active.containsKey(service.getTag())) {
                active.put(service.getTag(), successor(service, service.getNewestVersion()));
                since.put(service.getTag(), sequence);
            }
        }
        running.putAll(active);
    }

    void endBatch(long sequence) {
        if (hasNews || members.configurationBeginsAt(sequence + 1)) {
            hasNews = false;
            announcements.keySet().removeIf(key -> deciding(sequence).allMatch(each -> each.replicaIdOf(key) < 0));
            if (!isRecorded) {
                recordFirstServices(sequence);
            }
            if (isRecorded) {
                announcementsOf(members.at(sequence + 1))
                        .findFirst()
                        .orElseThrow()
                        .forEach(service -> switchIfAllRun(service, sequence));
            }
        }
        running.putAll(active);
    }

    /** A quorum must announce the same tags. Each service begins in the newest version that a quorum of those can run. */
    private void recordFirstServices(long sequence) {
        Configuration next = members.at(sequence + 1);
        int quorum = ModelMembers.quorumOf(next);
        List<List<ServiceProto>> founders = new ArrayList<>();
        next.voters().stream()
                .map(replicaId -> announcements.get(next.key(replicaId).orElseThrow()))
                .filter(Objects::nonNull)
                .forEach(founders::add);
        List<List<Integer>> tags = founders.stream().map(ModelVersions::tagsOf).toList();
        founders.removeIf(list -> Collections.frequency(tags, tagsOf(list)) < quorum);
        List<List<ServiceProto>> all = List.copyOf(founders);
        List<Version> first = new ArrayList<>();
        while (!founders.isEmpty() && first.size() < founders.get(0).size()) {
            int index = first.size();
            List<ServiceProto> offers =
                    founders.stream().map(list -> list.get(index)).toList();
            Optional<Version> newest = offers.stream()
                    .map(offer -> Version.of(offer, offer.getNewestVersion()))
                    .filter(version -> offers.stream().filter(version::isRunBy).count() >= quorum)
                    .max(Comparator.comparingInt(Version::number));
            founders.removeIf(list ->
                    newest.filter(version -> version.isRunBy(list.get(index))).isEmpty());
            newest.ifPresent(first::add);
        }
        Optional<List<Version>> chosen = founders.isEmpty() ? proposalOfAPair(all, quorum) : Optional.of(first);
        isRecorded = chosen.isPresent();
        chosen.ifPresent(versions -> versions.forEach(version -> enter(version, sequence)));
    }

    /** If narrowing fails, the first pair of founders counts whose lower newest versions a quorum can run. */
    private static Optional<List<Version>> proposalOfAPair(List<List<ServiceProto>> founders, int quorum) {
        for (List<ServiceProto> one : founders) {
            for (List<ServiceProto> other : founders) {
                List<Version> proposal = new ArrayList<>();
                List<List<ServiceProto>> able = new ArrayList<>(founders);
                for (int i = 0; i < one.size(); i++) {
                    int index = i;
                    Version version = Version.of(
                            one.get(i),
                            Math.min(one.get(i).getNewestVersion(), other.get(i).getNewestVersion()));
                    proposal.add(version);
                    able.removeIf(list -> !version.isRunBy(list.get(index)));
                }
                if (able.size() >= quorum) {
                    return Optional.of(proposal);
                }
            }
        }
        return Optional.empty();
    }

    private static List<Integer> tagsOf(List<ServiceProto> services) {
        return Lists.transform(services, ServiceProto::getTag);
    }

    private void switchIfAllRun(ServiceProto service, long sequence) {
        int number = deciding(sequence)
                .flatMap(each -> announced(each, service.getTag()))
                .mapToInt(ServiceProto::getNewestVersion)
                .min()
                .orElseThrow();
        Version version = successor(service, number);
        if (number > numberOf(active.get(version.tag))
                && deciding(sequence)
                        .allMatch(each ->
                                runners(each, version).size() == each.voters().size())) {
            enter(version, sequence);
        }
    }

    /** An executor whose mounts never change runs them without a record, so only a record is compared. */
    void compare(BatchExecutor executor, Predicate<ClientId> hasAnnouncedHeap, FirstDifference found) {
        if (!isRecorded) {
            return;
        }
        List<ServiceProto> own =
                CoreModel.parse(executor.announcement()).getAnnounce().getServicesList();
        List<ServiceStatus> actual = executor.state().services();
        found.expect(
                "the status of the services",
                Streams.zip(
                                own.stream(),
                                actual.stream(),
                                (service, mount) -> status(
                                        service,
                                        mount.oldestVersion(),
                                        executor.state().sequence()))
                        .toList(),
                actual);
        for (ClientId key : announcers) {
            found.expect(
                    "the record that a key has announced these mounts",
                    own.equals(announcements.get(key)) && !hasAnnouncedHeap.test(key),
                    !executor.lacksAnnouncement(key));
        }
    }

    private ServiceStatus status(ServiceProto own, int oldest, long sequence) {
        Version newest = successor(own, own.getNewestVersion());
        Set<Integer> awaited = new TreeSet<>();
        deciding(sequence)
                .forEach(each -> each.voters().stream()
                        .filter(replicaId ->
                                announcements.getOrDefault(each.key(replicaId).orElseThrow(), List.of()).stream()
                                        .noneMatch(newest::isRunBy))
                        .forEach(awaited::add));
        int number = running(own.getTag());
        return new ServiceStatus(
                own.getTag(),
                own.getName(),
                oldest,
                own.getNewestVersion(),
                number,
                since.getOrDefault(own.getTag(), 0L),
                number == newest.number ? List.of() : List.copyOf(awaited));
    }
}
