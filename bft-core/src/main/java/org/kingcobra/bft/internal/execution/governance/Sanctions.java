package org.kingcobra.bft.internal.execution.governance;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.GroupSize;

/**
 * The consequences of convictions, as replicated state: skipped leaders, and standbys that take over (rule 21).
 *
 * <p>A conviction depends on the results of services, so replicas with a service that is not deterministic reach different
 * convictions. The membership must never differ between them. So a list of convicted keys takes effect only when Q voters
 * have confirmed it, and nothing in this class reads the convictions themselves.
 */
public final class Sanctions {
    /**
     * A standby has caught up if the group is at most this many batches ahead when it executes the standby's command.
     */
    public static final int STANDBY_LAG_BATCHES_MAX = 1_024;

    private final Configurations configurations;
    private final ReplicaAvailability attendance;

    /** The active list, as the voters have confirmed it. It begins with the public keys, in the order of their convictions. */
    private final ReplicatedCell<ByteString> active;

    /** The latest list of each voter, if it differs from the active one. */
    private final ReplicatedMap<ClientId, ByteString> confirmations;

    /** The configuration in which the authority last resumed replacements. */
    private final ReplicatedCell<Long> resumedIn;

    public Sanctions(StateSpace space, Configurations configurations, ReplicaAvailability attendance) {
        this.attendance = attendance;
        this.configurations = configurations;
        this.active = space.cell("sanctioned", Codec.BYTES, ByteString.EMPTY);
        this.confirmations = space.map("sanction-confirmations", Codec.CLIENT, Codec.BYTES);
        this.resumedIn = space.cell("replacements-resumed", Codec.LONG, 0L);
    }

    public static ByteString encode(List<ClientId> keys) {
        return ByteString.copyFrom(keys.stream().map(ClientId::key).toList());
    }

    public List<ClientId> sanctioned() {
        ByteString keys = active.get();
        return IntStream.range(0, keys.size() / ClientId.BYTES)
                .mapToObj(i -> new ClientId(keys.substring(i * ClientId.BYTES, (i + 1) * ClientId.BYTES)))
                .toList();
    }

    private Configuration newest() {
        return configurations.chain().newest();
    }

    private boolean isVoter(ClientId key) {
        return newest().votes(newest().replicaIdOf(key));
    }

    /** Whether the group counts this voter for another list. */
    public boolean lacksConfirmation(ClientId voter, ByteString keys) {
        return !confirmations.getOrDefault(voter, active.get()).equals(keys) && isVoter(voter);
    }

    /**
     * Records which convictions a replica confirms. Sanctions begin when a quorum confirms the same list.
     *
     * @param list the keys, and then the fingerprint of the batch that has last refuted a reply, if one has. Without it, three
     *     replicas that also contradict each other would agree on convicting the fourth
     */
    public Reply confirm(ClientId voter, ByteString list) {
        if (!isVoter(voter)) {
            return Reply.refused(CoreStatus.NOT_A_REPLICA);
        } else if (!List.of(0, Long.BYTES).contains(list.size() % ClientId.BYTES)
                || list.size() / ClientId.BYTES > GroupSize.MAX_REPLICAS) {
            return Reply.malformed(CoreReason.INVALID_KEY_LIST.with(GroupSize.MAX_REPLICAS));
        }
        confirmations.put(voter, ByteString.copyFrom(list.asReadOnlyByteBuffer()));
        countConfirmations();
        return Reply.DONE;
    }

    /** After a confirmation, and when a configuration begins, because its quorum may be smaller. */
    public void countConfirmations() {
        List<ByteString> lists = confirmations.view().entrySet().stream()
                .filter(each -> isVoter(each.getKey()))
                .map(Map.Entry::getValue)
                .toList();
        lists.stream()
                .filter(keys ->
                        Collections.frequency(lists, keys) >= newest().size().quorum())
                .findFirst()
                .ifPresent(active::set);
        for (ClientId key : List.copyOf(confirmations.view().keySet())) {
            if (!isVoter(key) || confirmations.get(key).orElseThrow().equals(active.get())) {
                confirmations.remove(key);
            }
        }
    }

    /**
     * On the authority's command: take a key off the list at once, so that no take-over is proposed afterwards. The voters
     * then confirm their lists again. Returns whether the key was on the list.
     */
    public boolean lift(ClientId key) {
        if (!sanctioned().contains(key)) {
            return false;
        }
        active.set(
                encode(sanctioned().stream().filter(other -> !other.equals(key)).toList()));
        List.copyOf(confirmations.view().keySet()).forEach(confirmations::remove);
        return true;
    }

    /** The voters that must not lead: the first f of the list. So at least 2f+1 remain. */
    public List<Integer> skipped() {
        return active.get().isEmpty()
                ? List.of()
                : sanctioned().stream()
                        .filter(this::isVoter)
                        .limit(newest().size().f())
                        .map(newest()::replicaIdOf)
                        .toList();
    }

    /** f, less the replacements since the authority last resumed them. */
    public int replacementsLeft() {
        return (int) Math.max(0, newest().size().f() - configurations.takeOversAfter(resumedIn.get()));
    }

    /** On the authority's command: allow f further replacements. */
    public Reply resume() {
        resumedIn.set(newest().number());
        return Reply.DONE;
    }

    /**
     * The first skipped voter of this member's party. So a take-over never changes how many votes a party has. In a group
     * of one owner, all members have the same, empty party.
     */
    private Optional<Integer> voterToReplace(ClientId member) {
        return skipped().stream()
                .filter(voter -> partyOf(voter).equals(partyOf(newest().replicaIdOf(member))))
                .findFirst();
    }

    private Optional<String> partyOf(int replicaId) {
        return newest().holder(replicaId).map(Configuration.Member::party);
    }

    /** If this standby may take over now: how many of its party go before it, by their attendance and then by their ids. */
    public OptionalInt rankToTakeOver(ClientId standby) {
        Optional<Integer> voter = voterToReplace(standby);
        if (voter.isEmpty() || configurations.isProposed() || replacementsLeft() == 0) {
            return OptionalInt.empty();
        }
        int rank = newest().members().values().stream()
                .filter(holder -> holder.isStandby() && !sanctioned().contains(holder.key()))
                .map(Configuration.Member::key)
                .filter(key -> voterToReplace(key).equals(voter))
                .sorted(Comparator.comparingInt(key -> -attendance.of(key).present()))
                .toList()
                .indexOf(standby);
        return rank < 0 ? OptionalInt.empty() : OptionalInt.of(rank);
    }

    /** On a standby's command, if it has caught up and may take over: propose that it replaces its party's convicted voter. */
    public Reply takeOver(Ordered command, long executed) {
        Optional<String> refusal = Optional.empty();
        if (rankToTakeOver(command.client()).isEmpty()) {
            refusal = Optional.of(CoreReason.NO_VOTER_TO_REPLACE.with());
        } else if (executed < command.sequence() - STANDBY_LAG_BATCHES_MAX) {
            refusal = Optional.of(CoreReason.STANDBY_BEHIND.with());
        }
        return refusal.map(reason -> Reply.refused(CoreStatus.RECONFIGURATION_REFUSED, reason))
                .orElseGet(() -> configurations.proposeTakeOver(
                        voterToReplace(command.client()).orElseThrow(), newest().replicaIdOf(command.client())));
    }
}
