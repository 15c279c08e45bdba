package org.kingcobra.bft.internal.execution.governance;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ImmutableSortedSet;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.internal.util.wire.ActiveServiceState;
import org.kingcobra.bft.internal.util.wire.ActiveServicesState;
import org.kingcobra.bft.internal.util.wire.AnnouncementProto;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.status.ServiceStatus;

/**
 * The active services and the announcements of the replicas, as replicated state (docs/internals/protocol.md, rule
 * 19). No rule here looks at this replica's own mounts, so replicas of different releases switch at the same sequence.
 */
public final class ServiceVersions {
    /** The largest announcement. It bounds the state that a faulty replica can add. Two fit into a replica's envelope. */
    public static final int ANNOUNCEMENT_BYTES_MAX = 20 << 10;

    /**
     * One active service.
     *
     * @param service a range of one version, with the collections that all its announcers declared
     * @param since the first sequence under that version
     */
    public record ActiveService(ServiceRange service, long since) {
        public int version() {
            return service.newest();
        }
    }

    /** The active services, by tag. They are not recorded until a quorum has announced the group's first services. */
    public record Table(boolean isRecorded, ImmutableSortedMap<Integer, ActiveService> byTag) {
        public static final Table NONE = new Table(false, ImmutableSortedMap.of());
        static final Codec<Table> CODEC = Codec.message(ActiveServicesState.parser(), Table::encode, Table::decode);

        public Table with(ServiceRange service, long since) {
            TreeMap<Integer, ActiveService> changed = new TreeMap<>(byTag);
            changed.put(service.tag(), new ActiveService(service, since));
            return new Table(true, ImmutableSortedMap.copyOfSorted(changed));
        }

        Optional<ActiveService> find(int tag) {
            return Optional.ofNullable(byTag.get(tag));
        }

        /** 0 for a service that is not active. */
        int version(int tag) {
            return find(tag).map(ActiveService::version).orElse(0);
        }

        private ActiveServicesState encode() {
            ActiveServicesState.Builder state = ActiveServicesState.newBuilder().setIsRecorded(isRecorded);
            byTag.values()
                    .forEach(each -> state.addServices(ActiveServiceState.newBuilder()
                            .setService(each.service().encode())
                            .setSince(each.since())));
            return state.build();
        }

        private static Table decode(ActiveServicesState state) {
            Table table = new Table(state.getIsRecorded(), ImmutableSortedMap.of());
            for (ActiveServiceState each : state.getServicesList()) {
                table = table.with(ServiceRange.decode(each.getService()), each.getSince());
            }
            return table;
        }
    }

    private final Configurations configurations;
    private final ReplicatedCell<Table> table;
    /** The latest announcement of each member. */
    private final ReplicatedMap<ClientId, List<ServiceRange>> announcements;

    /** This cache is no replicated state. A replica asks after each batch, and a list compares with itself much faster than with a copy. */
    private List<List<ServiceRange>> lastEqualPair = List.of();

    private boolean hasNewAnnouncement;

    public ServiceVersions(StateSpace space, Configurations configurations) {
        this.configurations = configurations;
        this.table = space.cell("services", Table.CODEC, Table.NONE);
        this.announcements = space.map(
                "announcements",
                Codec.CLIENT,
                Codec.message(AnnouncementProto.parser(), ServiceRange::encodeAll, ServiceRange::decodeAll));
    }

    public Table table() {
        return table.get();
    }

    /** The standard services switch with the release, without waiting for announcements. */
    public void enterRelease(Table changed) {
        table.set(changed);
    }

    /** Takes over the versions of a recovered group. A recovery may correct the arguments, so the new voters decide them again. */
    public void inherit(ServiceVersions old) {
        Table inherited = old.table();
        for (ActiveService each : old.table().byTag().values()) {
            inherited = inherited.with(each.service().withArguments(ServiceArguments.NONE), each.since());
        }
        table.set(inherited);
    }

    public boolean hasAnnounced(ClientId replica, List<ServiceRange> services) {
        List<ServiceRange> announced = announcements.view().get(replica);
        if (announced == null) {
            return false;
        }
        List<List<ServiceRange>> pair = List.of(services, announced);
        boolean isEqual = pair.equals(lastEqualPair) || services.equals(announced);
        if (isEqual) {
            lastEqualPair = pair;
        }
        return isEqual;
    }

    /** On a replica's announcement: it replaces that replica's last one, even if it names older versions. */
    public Reply announce(ClientId replica, AnnouncementProto announcement) {
        if (announcement.getSerializedSize() > ANNOUNCEMENT_BYTES_MAX) {
            return Reply.malformed(CoreReason.ANNOUNCEMENT_TOO_LARGE.with(ANNOUNCEMENT_BYTES_MAX));
        }
        try {
            announcements.put(replica, ServiceRange.decodeAll(announcement));
        } catch (IllegalArgumentException e) {
            return Reply.malformed(CoreReason.INVALID_ANNOUNCEMENT.with());
        }
        hasNewAnnouncement = true;
        return Reply.DONE;
    }

    /** On the authority's order, if Q voters have announced the version: it is active from the next batch. */
    public Reply order(int tag, int version, long sequence) {
        int current = table().version(tag);
        if (version < 1 || version < current) {
            return Reply.refused(
                    CoreStatus.UPGRADE_REFUSED, CoreReason.VERSION_TOO_LOW.with(Math.max(1, current), version));
        } else if (version == current) {
            return Reply.DONE;
        }
        List<Configuration> deciding = deciding(sequence);
        Optional<ServiceRange> next = announced(deciding.getFirst(), tag)
                .map(service -> wanted(service, version))
                .filter(wanted -> table().isRecorded()
                        && deciding.stream()
                                .allMatch(each -> runners(each, wanted).count()
                                        >= each.size().quorum()))
                .findFirst();
        next.ifPresent(wanted -> enter(wanted, deciding.getFirst(), sequence));
        recordArguments(deciding.getFirst());
        return next.isPresent()
                ? Reply.DONE
                : Reply.refused(
                        CoreStatus.UPGRADE_REFUSED,
                        CoreReason.VERSION_NOT_ANNOUNCED.with(
                                deciding.getFirst().size().quorum(), version, tag));
    }

    /**
     * After a batch with an announcement, or before a new configuration: switches every service of which all voters have
     * announced a newer version.
     */
    public void endBatch(long sequence, boolean isLastOfConfiguration) {
        if (!hasNewAnnouncement && !isLastOfConfiguration) {
            return;
        }
        hasNewAnnouncement = false;
        List<Configuration> deciding = deciding(sequence);
        List.copyOf(announcements.view().keySet()).stream()
                .filter(key -> deciding.stream().allMatch(each -> each.replicaIdOf(key) < 0))
                .forEach(announcements::remove);
        Configuration next = deciding.getFirst();
        if (!table().isRecorded()) {
            recordFirstServices(next, sequence);
        }
        if (table().isRecorded()) {
            announcementOf(next, next.voters().getFirst())
                    .forEach(service -> switchIfAllRun(service, deciding, sequence));
            recordArguments(next);
        }
    }

    /** See {@link ServiceArguments} for the rule. */
    private void recordArguments(Configuration configuration) {
        for (ActiveService active : table().byTag().values()) {
            ServiceRange service = active.service();
            List<ServiceArguments> announced = runners(configuration, service)
                    .filter(runner -> runner.newest() == active.version())
                    .map(ServiceRange::arguments)
                    .toList();
            ServiceArguments agreed = service.arguments()
                    .withAgreed(announced, configuration.size().quorum());
            if (!agreed.equals(service.arguments())) {
                table.set(table().with(service.withArguments(agreed), active.since()));
            }
        }
    }

    /** On Q voters that announce the same services: each is active in the newest version that those Q can run. */
    private void recordFirstServices(Configuration configuration, long sequence) {
        int quorum = configuration.size().quorum();
        List<List<ServiceRange>> lists = configuration.voters().stream()
                .flatMap(replicaId -> configuration.key(replicaId).flatMap(announcements::get).stream())
                .toList();
        lists.stream()
                .map(list -> lists.stream()
                        .filter(other -> tags(other).equals(tags(list)))
                        .toList())
                .filter(founders -> founders.size() >= quorum)
                .findFirst()
                .flatMap(founders -> newestOfQuorum(founders, quorum).or(() -> sharedByPair(founders, quorum)))
                .ifPresent(first -> {
                    table.set(new Table(true, ImmutableSortedMap.of()));
                    first.forEach(service -> enter(service, configuration, sequence));
                });
    }

    private static List<Integer> tags(List<ServiceRange> services) {
        return Lists.transform(services, ServiceRange::tag);
    }

    /** Each service narrows the founders to those that run its version, so one quorum can run all services. */
    private static Optional<List<ServiceRange>> newestOfQuorum(List<List<ServiceRange>> announcers, int quorum) {
        List<List<ServiceRange>> founders = new ArrayList<>(announcers);
        List<ServiceRange> first = new ArrayList<>();
        for (int i = 0; i < announcers.getFirst().size(); i++) {
            int index = i;
            List<ServiceRange> offers =
                    founders.stream().map(list -> list.get(index)).toList();
            Optional<ServiceRange> newest = offers.stream()
                    .map(offer -> offer.at(offer.newest(), ImmutableSortedSet.of()))
                    .filter(wanted -> offers.stream()
                                    .filter(offer -> offer.covers(wanted))
                                    .count()
                            >= quorum)
                    .max(Comparator.comparingInt(ServiceRange::newest));
            if (newest.isEmpty()) {
                return Optional.empty();
            }
            first.add(newest.get());
            founders.removeIf(list -> !list.get(index).covers(newest.get()));
        }
        return Optional.of(first);
    }

    /**
     * Narrowing may keep a faulty founder and drop a correct one. Then each pair of founders, also a founder with itself,
     * proposes the lower of its newest versions. The first proposal that Q can run counts. This compares n^3 lists at most.
     */
    private static Optional<List<ServiceRange>> sharedByPair(List<List<ServiceRange>> founders, int quorum) {
        List<List<ServiceRange>> releases = founders.stream().distinct().toList();
        return releases.stream()
                .flatMap(one -> releases.stream().map(other -> lowerOf(one, other)))
                .filter(wanted -> founders.stream()
                                .filter(list -> Streams.zip(list.stream(), wanted.stream(), ServiceRange::covers)
                                        .allMatch(Boolean::booleanValue))
                                .count()
                        >= quorum)
                .findFirst();
    }

    private static List<ServiceRange> lowerOf(List<ServiceRange> one, List<ServiceRange> other) {
        return Streams.zip(
                        one.stream(),
                        other.stream(),
                        (own, others) -> own.at(Math.min(own.newest(), others.newest()), ImmutableSortedSet.of()))
                .toList();
    }

    private void switchIfAllRun(ServiceRange service, List<Configuration> deciding, long sequence) {
        int version = deciding.stream()
                .flatMap(each -> announced(each, service.tag()))
                .mapToInt(ServiceRange::newest)
                .reduce(service.newest(), Math::min);
        ServiceRange wanted = wanted(service, version);
        if (version > table().version(service.tag())
                && deciding.stream()
                        .allMatch(each ->
                                runners(each, wanted).count() == each.size().n())) {
            enter(wanted, deciding.getFirst(), sequence);
        }
    }

    /** A version of the service under this tag. An active service keeps its name, its configuration and its collections,
     * and takes the announced schema. */
    private ServiceRange wanted(ServiceRange announced, int version) {
        return table().find(announced.tag())
                .map(current -> current.service()
                        .withSchemaOf(announced)
                        .at(version, current.service().collections()))
                .orElseGet(() -> announced.at(version, ImmutableSortedSet.of()));
    }

    /**
     * The version becomes active with the collections that all its announcers declare. Those of a release with a
     * newer version may belong to that one. So none is added unless f+1 announcers have no newer version.
     */
    private void enter(ServiceRange wanted, Configuration configuration, long sequence) {
        List<ServiceRange> runners = runners(configuration, wanted).toList();
        ServiceRange shared = runners.stream()
                                .filter(runner -> runner.newest() == wanted.newest())
                                .count()
                        > configuration.size().f()
                ? runners.stream().reduce(ServiceRange::sharedWith).orElseThrow()
                : wanted;
        table.set(table().with(wanted.at(wanted.newest(), shared.collections()), sequence + 1));
    }

    /** The configuration of the next batch, and the newest ordered one. A switch must leave both able to run. */
    private List<Configuration> deciding(long sequence) {
        return List.of(configurations.at(sequence + 1), configurations.chain().newest());
    }

    public List<ServiceRange> announcementOf(Configuration configuration, int replicaId) {
        return configuration.key(replicaId).flatMap(announcements::get).orElse(List.of());
    }

    /** The ranges that the voters have announced under a tag, one a voter at most. */
    private Stream<ServiceRange> announced(Configuration configuration, int tag) {
        return configuration.voters().stream()
                .flatMap(replicaId -> announcementOf(configuration, replicaId).stream())
                .filter(service -> service.tag() == tag);
    }

    private Stream<ServiceRange> runners(Configuration configuration, ServiceRange wanted) {
        return announced(configuration, wanted.tag()).filter(service -> service.covers(wanted));
    }

    /** The status of one of this replica's services after a sequence, under the table that is active here. */
    public ServiceStatus status(ServiceRange own, int oldest, Table active, long sequence) {
        int version = active.version(own.tag());
        ServiceRange wanted = wanted(own, own.newest());
        Function<Configuration, Stream<Integer>> lacking = each -> each.voters().stream()
                .filter(replicaId ->
                        announcementOf(each, replicaId).stream().noneMatch(service -> service.covers(wanted)));
        return new ServiceStatus(
                own.tag(),
                own.name(),
                oldest,
                own.newest(),
                version,
                active.find(own.tag()).map(ActiveService::since).orElse(0L),
                version == own.newest()
                        ? List.of()
                        : deciding(sequence).stream()
                                .flatMap(lacking)
                                .distinct()
                                .sorted()
                                .toList());
    }
}
