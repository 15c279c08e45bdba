package org.kingcobra.bft.internal.order;

import static org.kingcobra.bft.model.Invariants.check;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Message.SignedStopData;
import org.kingcobra.bft.internal.message.Vote;

/**
 * Tracks the regencies (PBFT's views) within one membership (set of voters). It records which regency is installed,
 * whether that regency has started, and which later regencies the replicas have requested.
 */
final class Regencies {
    private final Membership membership;
    private final TreeMap<Integer, Vote> stops = new TreeMap<>();
    private final TreeMap<Integer, SignedStopData> stopData = new TreeMap<>();
    /** Replicas whose STOPDATA for the installed regency was read, valid or not. */
    private final TreeSet<Integer> heard = new TreeSet<>();

    private Optional<Message.Sync> sync = Optional.empty();
    private final RegencyHistory past;
    private long executedByOthers;
    private long installed;
    private long carried;
    private long highestWanted;

    /** The regencies directly before the installed one that have not started. */
    private long failedInARow;

    private long lastChosen;
    private Optional<Vote> ownStop;
    private boolean synced;
    private boolean leads;

    /**
     * Begins at the highest regency that this incarnation has entered. After a restart that regency counts as not
     * started until its SYNC arrives again.
     */
    Regencies(Membership membership, RegencyHistory past) {
        this.membership = membership;
        this.past = past;
        this.installed = past.regency(membership.id());
        this.synced = installed == 0;
        this.ownStop = past.stop(membership.id());
        ownStop.ifPresent(this::addStop);
    }

    /**
     * The regencies of the next membership. They continue from these, unless the log holds a later regency (rule 22).
     */
    Regencies continuedIn(Membership next) {
        Regencies continued = new Regencies(next, past);
        if (next.id() > membership.id() && continued.installed == 0) {
            continued.carried = next.continuing(membership, Math.max(current(), stopped()));
        }
        return continued;
    }

    /** The regency that this replica has carried over from the last membership, or has resumed; 0 for none. */
    long carried() {
        return carried;
    }

    /** Drops the carried regency, because the others have not followed within a leader timeout. */
    void forgetCarried() {
        carried = 0;
    }

    /** Notes a regency that this replica wants. A peer may send STOP for it on that account. */
    void want(long regency) {
        highestWanted = Math.max(highestWanted, regency);
    }

    /**
     * On f+1 regencies in a row that have not started: carry the highest wanted one again, because a correct peer may wait there.
     * Faulty replicas can meanwhile choose any leader below it, so f+1 regencies of each cycle go without. The cycle is long enough
     * that f+1 replicas carry at the same time.
     */
    private void resumeWanted() {
        long turns = membership.size().oneCorrect();
        if (failedInARow >= turns) {
            carried = failedInARow % (turns * (turns + 1)) >= turns ? highestWanted : 0;
        }
    }

    /** Whether this replica passes over regency 0 of a new membership, because the turn belongs to a later regency. */
    boolean isPassingOver() {
        return installed == 0 && carried > 0;
    }

    /** The regency whose turn it is. */
    long current() {
        return installed == 0 ? carried : installed;
    }

    long installed() {
        return installed;
    }

    int leader() {
        return membership.leader(installed);
    }

    /** The highest regency that this replica asked for; it votes in none below. */
    long stopped() {
        return ownStop.isPresent() ? ownStop.get().slot().regency() : 0;
    }

    Optional<Vote> ownStop() {
        return ownStop;
    }

    boolean isSynced() {
        return synced;
    }

    /** Whether this replica votes: its regency has started and it has not asked for a later one. */
    boolean isActive() {
        return synced && stopped() <= installed && !isPassingOver();
    }

    /**
     * Whether this replica may send PROPOSE and SYNC as leader. It must not in a regency that it led before a restart
     * (rule 10).
     */
    boolean mayLead() {
        return leads || !past.hasLed(membership.id(), installed);
    }

    /**
     * Notes that this replica is about to send PROPOSE or SYNC. Returns whether that is its first in the installed
     * regency.
     */
    boolean beginToLead() {
        boolean isFirst = !leads;
        leads = true;
        return isFirst;
    }

    /** The last sequence that the regency's SYNC has chosen. Proposals come after it. */
    long lastChosen() {
        return lastChosen;
    }

    /** The SYNC with which the regency started; none in regency 0. */
    Optional<Message.Sync> sync() {
        return sync;
    }

    /** Takes a STOP whose signature was checked. */
    void addStop(Vote stop) {
        stops.merge(
                stop.replica(),
                stop,
                (old, added) -> old.slot().regency() >= added.slot().regency() ? old : added);
    }

    /** Whether the replica has asked for a later regency than the installed one. */
    boolean hasLeft(int replica) {
        return askedFor(replica) > installed;
    }

    /** The highest regency that the replica has sent STOP for; 0 for none. */
    long askedFor(int replica) {
        Vote stop = stops.get(replica);
        return stop == null ? 0 : stop.slot().regency();
    }

    void stop(Vote own) {
        check(own.slot().regency() > stopped(), "stopped %s, now %s", stopped(), own.slot());
        ownStop = Optional.of(own);
        addStop(own);
    }

    /** The highest regency that at least this number of replicas have asked for, or gone beyond. */
    long askedForBy(int replicas) {
        if (stops.size() < replicas) {
            return 0;
        }
        List<Long> asked = new ArrayList<>();
        stops.values().forEach(stop -> asked.add(stop.slot().regency()));
        asked.sort(Collections.reverseOrder());
        return asked.get(replicas - 1);
    }

    void install(long regency) {
        check(regency > installed, "installing %s, installed %s", regency, installed);
        installed = regency;
        failedInARow = synced ? 0 : failedInARow + 1;
        resumeWanted();
        synced = false;
        leads = false;
        sync = Optional.empty();
        stopData.clear();
        executedByOthers = 0;
        heard.clear();
    }

    boolean hasHeard(int replica) {
        return heard.contains(replica);
    }

    void heard(int replica) {
        heard.add(replica);
    }

    /**
     * Adds a valid STOPDATA for the installed regency, with its sender's executed sequence. The first of each replica
     * counts.
     */
    void addStopData(SignedStopData data, long executed) {
        stopData.putIfAbsent(data.replica(), data);
        executedByOthers = Math.max(executedByOthers, executed);
    }

    /**
     * The highest sequence that any sender of these STOPDATAs has executed. The regency chooses no value up to there.
     */
    long executedByOthers() {
        return executedByOthers;
    }

    List<SignedStopData> stopData() {
        return List.copyOf(stopData.values());
    }

    /** The installed regency starts. */
    void start(Message.Sync by, ReproposalChoice choice) {
        check(by.slot().regency() == installed && !synced, "sync of %s, installed %s", by.slot(), installed);
        sync = Optional.of(by);
        synced = true;
        lastChosen = choice.last();
    }
}
