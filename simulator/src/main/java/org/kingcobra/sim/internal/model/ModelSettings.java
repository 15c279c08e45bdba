package org.kingcobra.sim.internal.model;

import static org.kingcobra.sim.internal.model.CoreRefusal.require;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.util.wire.AnnouncementProto;
import org.kingcobra.bft.internal.util.wire.SettingChangeProto;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;

/** The model of the storage limit and the releases of Java and KingCobra: what each replica has announced, and the changes that the voters ask for. */
final class ModelSettings {
    private static final int RELEASE_STEP_MAX = 8;

    private final ModelMembers members;
    private final int checkpointInterval;
    private final Predicate<ClientId> isDistrusted;
    private final Map<ClientId, Long> storableMebibytes = new TreeMap<>();
    private final Map<ClientId, SettingChangeProto> votes = new TreeMap<>();
    private final Map<ClientId, Long> javaReleases = new TreeMap<>();
    private long bytesMax;
    private long javaRelease;
    private long firstJavaRelease;
    private long release;
    private long orderedRelease;

    ModelSettings(ModelMembers members, ExecutionLimits rules, int firstRelease, Predicate<ClientId> isDistrusted) {
        this.members = members;
        this.isDistrusted = isDistrusted;
        bytesMax = rules.storedBytesMax();
        checkpointInterval = rules.checkpointInterval();
        release = firstRelease;
        orderedRelease = firstRelease;
    }

    /** The release of KingCobra on which the present batch runs. */
    long release() {
        return release;
    }

    /** Returns whether another release begins with this batch. Release 1 takes the next Java release as its order. */
    boolean beginBatch(long sequence) {
        if ((sequence - 1) % checkpointInterval != 0) {
            return false;
        }
        if (release == Release.FIRST && javaRelease == firstJavaRelease + 1) {
            javaRelease--;
            orderedRelease = Release.NUMBER;
        }
        boolean switches = orderedRelease != release;
        release = orderedRelease;
        return switches;
    }

    void announce(ClientId replica, AnnouncementProto announcement) {
        storableMebibytes.keySet().removeIf(key -> !members.isMember(key));
        storableMebibytes.put(replica, Integer.toUnsignedLong(announcement.getStorableMebibytes()));
        javaReleases.keySet().removeIf(key -> !members.isMember(key));
        javaReleases.put(replica, Integer.toUnsignedLong(announcement.getJavaRelease()));
        Configuration newest = members.newest();
        List<Long> ofVoters = javaReleases.entrySet().stream()
                .filter(each -> newest.votes(newest.replicaIdOf(each.getKey())))
                .map(Map.Entry::getValue)
                .sorted()
                .toList();
        if (javaRelease == 0 && ofVoters.size() >= newest.size().quorum()) {
            javaRelease = ofVoters.get(ofVoters.size() / 2);
            firstJavaRelease = javaRelease;
        }
    }

    boolean hasAnnouncedHeap(ClientId replica) {
        return storableMebibytes.getOrDefault(replica, 0L) > 0;
    }

    /** Returns whether this vote has changed the setting. */
    boolean vote(CoreModel.Step step, SettingChangeProto change) {
        Configuration current = members.at(step.sequence());
        Predicate<ClientId> isVoter = key -> current.votes(current.replicaIdOf(key));
        require(isVoter.test(step.sender()), CoreRefusal.SETTING_OF_NO_VOTER);
        require(
                current.parties().isEmpty() && current.authority().stream().allMatch(keys -> keys.threshold() == 1),
                CoreRefusal.SETTING_OF_A_SHARED_AUTHORITY);
        long others = votes.keySet().stream()
                .filter(key -> !key.equals(step.sender()) && isVoter.test(key) && change.equals(votes.get(key)))
                .count();
        if (others + 1 < current.size().quorum()) {
            votes.keySet().removeIf(isVoter.negate());
            votes.put(step.sender(), change);
            return false;
        }
        require(bytesMax < Long.MAX_VALUE, CoreRefusal.SETTING_UNKNOWN);
        if (isRelease(change.getName())) {
            orderRelease(change.getName(), change.getValue()).run();
        } else {
            raiseStorageLimit(change);
        }
        votes.clear();
        return true;
    }

    /** Whether the group has such a setting, and it holds a release. */
    boolean isRelease(String name) {
        return bytesMax < Long.MAX_VALUE && javaRelease != 0 && (name.equals("javaRelease") || name.equals("release"));
    }

    /** Checks the new value of a release, and returns its effect. */
    Runnable orderRelease(String name, String value) {
        long number = value.matches("[0-9]{1,9}") ? Long.parseLong(value) : -1;
        if (name.equals("javaRelease")) {
            require(number >= 25 && number <= 27, CoreRefusal.JAVA_RELEASE_UNKNOWN);
            return () -> javaRelease = number;
        }
        require(number >= release && number <= release + RELEASE_STEP_MAX, CoreRefusal.RELEASE_OUT_OF_REACH);
        return () -> orderedRelease = number;
    }

    private void raiseStorageLimit(SettingChangeProto change) {
        require(change.getName().equals("storedMebibytesMax"), CoreRefusal.SETTING_UNKNOWN);
        require(change.getValue().matches("[1-9][0-9]{0,8}"), CoreRefusal.STORAGE_LIMIT_MALFORMED);
        long mebibytes = Long.parseLong(change.getValue());
        require(mebibytes << 20 >= bytesMax, CoreRefusal.STORAGE_LIMIT_LOWERED);
        if (mebibytes << 20 > bytesMax) {
            requireHeaps(mebibytes);
        }
        bytesMax = mebibytes << 20;
    }

    private void requireHeaps(long mebibytes) {
        Configuration newest = members.newest();
        int holders = 0;
        for (int voter : newest.voters()) {
            ClientId key = newest.key(voter).orElseThrow();
            long storable = storableMebibytes.getOrDefault(key, 0L);
            holders += storable >= mebibytes ? 1 : 0;
            require(
                    storable >= mebibytes || storable == 0 || isDistrusted.test(key),
                    CoreRefusal.STORAGE_LIMIT_STOPS_A_VOTER);
        }
        require(holders >= newest.size().quorum(), CoreRefusal.STORAGE_LIMIT_LACKS_A_QUORUM);
    }

    void compare(BatchExecutor executor, FirstDifference found) {
        found.expect("the storage limit", bytesMax, executor.state().storage().bytesMax());
        found.expect("the Java release", javaRelease, executor.orderedPlatform().java());
        found.expect(
                "the ordered release",
                orderedRelease,
                executor.orderedPlatform().release());
    }
}
