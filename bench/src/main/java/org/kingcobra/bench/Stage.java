package org.kingcobra.bench;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.kingcobra.bench.measure.Contest;
import org.kingcobra.bench.measure.Pace;
import org.kingcobra.bench.measure.Row;
import org.kingcobra.bench.peer.BareGroup;
import org.kingcobra.bench.peer.BundledClients;
import org.kingcobra.bench.peer.Injector;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;

/** What the sections share: how much is measured, and one bare group of the peer, started when somebody first asks for it. */
final class Stage implements AutoCloseable {
    static final int REPLICAS = 4;

    /** The most clients of the peer's that any section uses. */
    static final int BUNDLED_CLIENTS = 8;

    /** As long as the peer's: a busy machine must not make anybody change leaders in the middle of a measurement. */
    private static final int LEADER_TIMEOUT_MILLIS = 60_000;

    private final Scale scale;
    private final String engine;
    private final Predicate<String> wanted;
    private final Consumer<String> progress;
    private Optional<Peer> peer = Optional.empty();

    private record Peer(BareGroup group, Injector injector, BundledClients clients) {
        static Peer start() {
            BareGroup group = BareGroup.start();
            return new Peer(group, new Injector(group), new BundledClients(group, BUNDLED_CLIENTS));
        }
    }

    Stage(Scale scale, String engine, Predicate<String> wanted, Consumer<String> progress) {
        this.engine = engine;
        this.wanted = wanted;
        this.scale = scale;
        this.progress = progress;
    }

    List<Row> contest(Contest.Entrant... entrants) {
        return contest(scale.pace(), entrants);
    }

    List<Row> contest(Pace pace, Contest.Entrant... entrants) {
        return new Contest(Stream.of(entrants)
                        .filter(entrant -> wants(entrant.name()))
                        .toList())
                .run(pace, progress);
    }

    boolean wants(String row) {
        return wanted.test(row);
    }

    /** What whoever waits may want to know. */
    void tell(String what) {
        progress.accept(what);
    }

    Scale scale() {
        return scale;
    }

    Injector injector() {
        return peer().injector();
    }

    BundledClients bundled() {
        return peer().clients();
    }

    private Peer peer() {
        if (peer.isEmpty()) {
            progress.accept("starting the bare artifact");
            peer = Optional.of(Peer.start());
        }
        return peer.get();
    }

    ReplicaGroup group(ClientOptions client, Mount... mounts) {
        progress.accept("starting a group");
        GroupOptions options = GroupOptions.DEFAULT
                .withEngine(engine)
                .withSettings(EngineSettings.DEFAULT.withLeaderTimeoutMillis(LEADER_TIMEOUT_MILLIS))
                .withClient(client);
        return Replicas.embedded(REPLICAS, options, mounts);
    }

    @Override
    public void close() {
        peer.ifPresent(started -> started.group().close());
        peer = Optional.empty();
    }
}
