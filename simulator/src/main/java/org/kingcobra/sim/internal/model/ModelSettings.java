package org.kingcobra.sim.internal.model;

import static org.kingcobra.sim.internal.model.CoreRefusal.require;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.util.wire.AnnouncementProto;
import org.kingcobra.bft.internal.util.wire.SettingChangeProto;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;

/** The model of the storage limit and the Java release: what each replica has announced, and the changes that the voters ask for. */
final class ModelSettings {
    private final ModelMembers members;
    private final Predicate<ClientId> isDistrusted;
    private final Map<ClientId, Long> storableMebibytes = new TreeMap<>();
    private final Map<ClientId, SettingChangeProto> votes = new TreeMap<>();
    private final Map<ClientId, Long> javaReleases = new TreeMap<>();
    private long bytesMax;
    private long javaRelease;

    ModelSettings(ModelMembers members, ExecutionLimits rules, Predicate<ClientId> isDistrusted) {
        this.members = members;
        this.isDistrusted = isDistrusted;
        bytesMax = rules.storedBytesMax();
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
        if (change.getName().equals("javaRelease") && javaRelease != 0) {
            require(change.getValue().matches("1[7-9]|2[0-5]"), CoreRefusal.JAVA_RELEASE_UNKNOWN);
            javaRelease = Long.parseLong(change.getValue());
        } else {
            raiseStorageLimit(change);
        }
        votes.clear();
        return true;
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
        found.expect("the storage limit", bytesMax, executor.storage().bytesMax());
        found.expect("the Java release", javaRelease, executor.orderedPlatform().java());
    }
}
