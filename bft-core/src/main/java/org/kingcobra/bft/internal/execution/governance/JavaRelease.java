package org.kingcobra.bft.internal.execution.governance;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;

/**
 * The Java feature release whose results count as correct in this group, such as 25.
 *
 * <p><b>Problem.</b> Some methods of the JDK answer differently in each release, and a replica that answers differently
 * is convicted. No list of those methods can be complete, so services run only on this release.
 *
 * <p><b>Rule.</b> On the announcements of a quorum of voters, if no release is recorded: record their median. If the
 * correct voters share a release, a faulty one cannot choose another. Afterwards only a change of the group setting replaces it.
 */
public final class JavaRelease {
    /** This release of KingCobra runs on no earlier one. */
    public static final int OLDEST = 25;

    /** A feature release appears every six months (JEP 322). */
    private static final Duration CADENCE = ChronoUnit.YEARS.getDuration().dividedBy(2);

    private static final int KNOWN = 27;
    private static final Instant KNOWN_SINCE = Instant.parse("2026-09-01T00:00:00Z");

    private final Configurations configurations;
    private final ReplicatedCell<Long> release;
    private final ReplicatedMap<ClientId, Long> announced;

    public JavaRelease(StateSpace space, Configurations configurations) {
        this.configurations = configurations;
        release = space.cell(ReleaseState.JAVA, Codec.LONG, 0L);
        announced = space.map("java-hosts", Codec.CLIENT, Codec.LONG);
    }

    /** The newest release that exists at a time. A mistyped later one could stop the group for good. */
    public static long newestAt(long epochMicros) {
        Instant now = Instant.EPOCH.plus(epochMicros, ChronoUnit.MICROS);
        return KNOWN + Math.max(0, Duration.between(KNOWN_SINCE, now).dividedBy(CADENCE));
    }

    /** 0 while none is recorded. That lasts in a group whose replicas share one JVM, because they announce 0. */
    public long get() {
        return release.get();
    }

    /** Records a replica's announcement, and forgets those of former replicas. */
    public void announce(ClientId replica, long feature) {
        if (get() != 0) {
            return;
        }
        Configuration newest = configurations.chain().newest();
        List.copyOf(announced.view().keySet()).stream()
                .filter(key -> newest.replicaIdOf(key) < 0)
                .forEach(announced::remove);
        announced.put(replica, feature);
        List<Long> ofVoters = newest.voters().stream()
                .flatMap(voter -> newest.key(voter).flatMap(announced::get).stream())
                .sorted()
                .toList();
        if (ofVoters.size() >= newest.size().quorum()) {
            set(ofVoters.get(ofVoters.size() / 2));
        }
    }

    public void set(long feature) {
        release.set(feature);
    }
}
