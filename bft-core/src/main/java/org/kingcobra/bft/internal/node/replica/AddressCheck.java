package org.kingcobra.bft.internal.node.replica;

import com.google.common.collect.Maps;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.model.ClientId;

/**
 * Tests the addresses that the group has recorded (docs/internals/reconfiguration.md).
 *
 * <p><b>Problem.</b> Either side may open a link. So a replica with a wrong address works with its peers, although no client
 * can reach it.
 *
 * <p><b>Steps.</b> A voter dials the recorded address of each peer that it hears from, and reports one that keeps failing.
 * A learner or standby counts the voters whose dial has arrived, and asks for its vote only when they are a quorum.
 * The peers' PROBEs drive both steps, so this class needs no timer. A <i>period</i> is the time between two PROBEs.
 */
public final class AddressCheck {
    /** The periods between two dials of a voter that answers. A dial without an outcome also expires after this many. */
    static final int VOTER_PERIODS = 60;

    /** The periods between two dials of a standby that answers. */
    static final int STANDBY_PERIODS = 10;

    /** How long an arrived dial counts. A standby may wait for months, and its firewall may change meanwhile. */
    static final int VALID_PERIODS = 3 * STANDBY_PERIODS;

    /** An address is reported after this many failed dials in a row. */
    static final int FAILURES_MAX = 3;

    /** The periods for which a replica waits for its peers' dials before it logs that. */
    static final int QUIET_PERIODS = 5;

    /** The shell's part of the test. */
    @FunctionalInterface
    public interface Dialer {
        /**
         * Opens a new connection to the member's recorded address, and to no other. If the member's key answers, its shell calls
         * {@link ReplicaNode#reachedBy}. In any case, this shell calls {@link #onDialed}.
         */
        void dial(int peer, Member member);
    }

    /** The dials to one member under one address and role. */
    private static final class Target {
        final Member member;
        long dialedMicros;
        boolean isDialing;
        boolean hasAnswered;
        int failures;

        Target(Member member, long dialedMicros) {
            this.member = member;
            this.dialedMicros = dialedMicros;
        }
    }

    private record Arrival(ClientId dialer, String address, long atMicros) {}

    private final ClientId key;
    private final long periodMicros;
    private final Supplier<Configuration> newest;
    private final Optional<Dialer> dialer;
    private final Consumer<String> warnings;
    private final Map<Integer, Target> targets = new TreeMap<>();
    private final Map<Integer, Arrival> arrivals = new TreeMap<>();
    private long warnMicros = Long.MAX_VALUE;

    AddressCheck(
            ClientId key,
            long periodMicros,
            Supplier<Configuration> newest,
            Optional<Dialer> dialer,
            Consumer<String> warnings) {
        this.key = key;
        this.periodMicros = periodMicros;
        this.newest = newest;
        this.dialer = dialer;
        this.warnings = warnings;
    }

    private Optional<Member> self() {
        return newest.get().holder(newest.get().replicaIdOf(key));
    }

    /** On PROBE: a voter dials the sender if that is due. Any other member logs what it waits for. */
    void onProbe(int peer, long nowMicros) {
        self().filter(_ -> dialer.isPresent()).ifPresent(own -> {
            if (own.votes()) {
                newest.get().holder(peer).ifPresent(member -> dialIfDue(peer, member, nowMicros));
            } else {
                warnIfWaiting(own, nowMicros);
            }
        });
    }

    private void dialIfDue(int peer, Member member, long nowMicros) {
        Target target = targets.get(peer);
        if (target == null || !target.member.equals(member)) {
            // Nothing waits for the dial to a voter, so it does not compete with the handshakes of a start.
            target = new Target(member, member.votes() ? nowMicros : nowMicros - periodMicros);
            targets.put(peer, target);
        }
        if (nowMicros - target.dialedMicros >= pauseMicros(target)) {
            target.dialedMicros = nowMicros;
            target.isDialing = true;
            dialer.orElseThrow().dial(peer, member);
        }
    }

    private long pauseMicros(Target target) {
        if (target.isDialing || (target.member.votes() && target.hasAnswered)) {
            return VOTER_PERIODS * periodMicros;
        } else if (target.member.isStandby() && target.hasAnswered) {
            return STANDBY_PERIODS * periodMicros;
        }
        return target.member.votes() ? 2 * periodMicros : periodMicros / 2;
    }

    /** The outcome of a dial. The failure names the address and the cause, and is empty if the member's key has answered. */
    public void onDialed(int peer, Member member, Optional<String> failure) {
        Target target = targets.get(peer);
        if (target != null && target.member.equals(member)) {
            target.isDialing = false;
            target.hasAnswered = failure.isEmpty();
            target.failures = failure.isEmpty() ? 0 : target.failures + 1;
            if (target.failures == FAILURES_MAX) {
                warnings.accept("hears from replica " + peer + ", but cannot reach it at its recorded address "
                        + failure.orElseThrow() + ". Clients need that address" + remedy(peer));
            }
        }
    }

    /** The peer may have restarted, and forgotten the earlier dials. */
    void onLinked(int peer) {
        Optional.ofNullable(targets.get(peer)).ifPresent(target -> target.hasAnswered = false);
    }

    /** A peer that is down says nothing about its address. */
    void onUnlinked(int peer) {
        targets.remove(peer);
    }

    /** The peers that run, but do not answer at their recorded addresses. */
    public List<Integer> unreachable() {
        return List.copyOf(Maps.filterEntries(
                        targets,
                        each -> each.getValue().failures >= FAILURES_MAX
                                && newest.get().holder(each.getKey()).equals(Optional.of(each.getValue().member)))
                .keySet());
    }

    void onReached(int peer, ClientId peerKey, String address, long nowMicros) {
        arrivals.put(peer, new Arrival(peerKey, address, nowMicros));
    }

    /** Whether a quorum has recently reached this replica at its present address. f voters can neither cause nor prevent that. */
    boolean isConfirmed(long nowMicros) {
        return dialer.isEmpty()
                || self().filter(own -> witnesses(own, nowMicros).size()
                                >= newest.get().size().quorum())
                        .isPresent();
    }

    /** Only the REJOIN of a learner leads to a new vote. */
    boolean allowsRejoin(long nowMicros) {
        return self().filter(own -> own.votes() || own.isStandby()).isPresent() || isConfirmed(nowMicros);
    }

    private List<Integer> witnesses(Member own, long nowMicros) {
        return arrivals.values().stream()
                .filter(each ->
                        each.address.equals(own.address()) && nowMicros - each.atMicros <= VALID_PERIODS * periodMicros)
                .map(each -> newest.get().replicaIdOf(each.dialer))
                .filter(newest.get()::votes)
                .toList();
    }

    private void warnIfWaiting(Member own, long nowMicros) {
        if (warnMicros == Long.MAX_VALUE || isConfirmed(nowMicros)) {
            warnMicros = nowMicros + QUIET_PERIODS * periodMicros;
        } else if (nowMicros >= warnMicros) {
            warnMicros = nowMicros + VOTER_PERIODS * periodMicros;
            List<Integer> reached = witnesses(own, nowMicros);
            warnings.accept("gets no vote until " + newest.get().size().quorum()
                    + " voters have reached it at its recorded address "
                    + (own.address().isEmpty() ? "from group.yaml" : own.address()) + ". It waits for the replicas "
                    + newest.get().voters().stream()
                            .filter(voter -> !reached.contains(voter))
                            .toList()
                    + remedy(newest.get().replicaIdOf(key)));
        }
    }

    private static String remedy(int replicaId) {
        return ": check the port and the firewall, or correct the address with 'kingcobra govern move " + replicaId
                + " HOST:PORT'";
    }
}
