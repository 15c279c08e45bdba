package org.kingcobra.sim.internal.model;

import static org.kingcobra.sim.internal.model.CoreRefusal.require;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.util.wire.CoreCommandProto;
import org.kingcobra.bft.internal.wire.LiftProto;
import org.kingcobra.bft.membership.Configuration.Member;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.status.Conviction;
import org.kingcobra.bft.status.FaultRecord;

/** The model of convictions and of their consequences (docs/internals/protocol.md, rules 20 and 21). */
final class ModelConvictions {
    private static final int STANDBY_LAG_BATCHES_MAX = 1_024;

    /** One conviction, with its lift once there is one. */
    private static final class Entry {
        final long number;
        final ModelEvidence.Offense offense;
        final CoreModel.Step accusation;
        Optional<Conviction.Lift> lift = Optional.empty();

        Entry(long number, ModelEvidence.Offense offense, CoreModel.Step accusation) {
            this.number = number;
            this.offense = offense;
            this.accusation = accusation;
        }
    }

    /** Voters agree only if the same batch has refuted a reply for all of them. */
    private record Confirmation(List<ClientId> keys, ByteString refutation) {}

    final ModelAvailability attendance = new ModelAvailability();

    private final ModelMembers members;
    private final List<Entry> entries = new ArrayList<>();
    private final Map<ClientId, Entry> newestByKey = new TreeMap<>();
    /** The latest list of each voter that differs from the sanctioned one. */
    private final Map<ClientId, Confirmation> confirmed = new TreeMap<>();

    private Confirmation sanctioned = new Confirmation(List.of(), ByteString.EMPTY);
    private ByteString refutation = ByteString.EMPTY;
    private long count;
    private int takeOversBeforeResuming;

    ModelConvictions(ModelMembers members) {
        this.members = members;
    }

    private static Instant timeOf(CoreModel.Step step) {
        return Instant.ofEpochMilli(TimeUnit.MICROSECONDS.toMillis(step.nowMicros()));
    }

    /** Returns the number of the conviction. */
    long convict(CoreModel.Step step, ModelEvidence.Offense offense) {
        require(members.isMember(offense.key()), CoreRefusal.ACCUSED_HAS_LEFT);
        Entry last = newestByKey.get(offense.key());
        if (last != null) {
            require(last.lift.isPresent(), CoreRefusal.ACCUSED_IS_CONVICTED);
            require(offense.sequence() > last.lift.orElseThrow().sequence(), CoreRefusal.OFFENSE_BEFORE_THE_LIFT);
        }
        Entry entry = new Entry(++count, offense, step);
        entries.add(entry);
        newestByKey.put(offense.key(), entry);
        refutation = offense.refutation().isEmpty() ? refutation : offense.refutation();
        if (entries.size() > FaultRecord.CONVICTIONS_MAX) {
            entries.stream()
                    .filter(each -> !isNewest(each) || !members.isMember(each.offense.key()))
                    .findFirst()
                    .ifPresent(oldest -> {
                        entries.remove(oldest);
                        newestByKey.remove(oldest.offense.key(), oldest);
                    });
        }
        return count;
    }

    private boolean isNewest(Entry entry) {
        return entry.equals(newestByKey.get(entry.offense.key()));
    }

    ByteString evidence(long number) {
        return entries.stream()
                .filter(each -> each.number == number)
                .map(each -> each.offense.evidence())
                .findFirst()
                .orElse(ByteString.EMPTY);
    }

    Runnable lift(CoreModel.Step step, LiftProto lift) {
        int reasonBytes = lift.getReasonBytes().size();
        require(
                lift.getKey().size() == ClientId.BYTES
                        && reasonBytes >= 1
                        && reasonBytes <= AuthorityCommands.REASON_BYTES_MAX,
                CoreRefusal.LIFT_MALFORMED);
        ClientId key = new ClientId(lift.getKey());
        Optional<Entry> standing = Optional.ofNullable(newestByKey.get(key)).filter(each -> each.lift.isEmpty());
        require(standing.isPresent() || sanctioned.keys().contains(key), CoreRefusal.LIFT_WITHOUT_A_CONVICTION);
        return () -> {
            standing.ifPresent(each ->
                    each.lift = Optional.of(new Conviction.Lift(step.sequence(), timeOf(step), lift.getReason())));
            if (sanctioned.keys().contains(key)) {
                sanctioned = new Confirmation(
                        sanctioned.keys().stream()
                                .filter(other -> !other.equals(key))
                                .toList(),
                        ByteString.EMPTY);
                confirmed.clear();
            }
        };
    }

    private boolean isVoter(ClientId key) {
        return ModelMembers.isVoter(members.newest(), key);
    }

    void confirm(CoreModel.Step step, ByteString list) {
        require(step.isLatest(), CoreRefusal.CONFIRMATION_OVERTAKEN);
        require(isVoter(step.sender()), CoreRefusal.CONFIRMATION_OF_NO_VOTER);
        int keys = list.size() / ClientId.BYTES;
        ByteString rest = list.substring(keys * ClientId.BYTES);
        require(
                (rest.isEmpty() || rest.size() == Long.BYTES) && keys <= GroupSize.MAX_REPLICAS,
                CoreRefusal.CONFIRMATION_MALFORMED);
        confirmed.put(
                step.sender(),
                new Confirmation(
                        IntStream.range(0, keys)
                                .mapToObj(
                                        i -> new ClientId(list.substring(i * ClientId.BYTES, (i + 1) * ClientId.BYTES)))
                                .toList(),
                        rest));
        count();
    }

    /** A list is sanctioned when a quorum of the newest voters has confirmed it. */
    void count() {
        confirmed.keySet().removeIf(key -> !isVoter(key));
        for (Confirmation list : confirmed.values()) {
            if (Collections.frequency(confirmed.values(), list) >= ModelMembers.quorumOf(members.newest())) {
                sanctioned = list;
            }
        }
        confirmed.values().removeIf(sanctioned::equals);
    }

    List<Integer> toSkip() {
        return sanctioned.keys().stream()
                .filter(this::isVoter)
                .limit(ModelMembers.faultsOf(members.newest()))
                .map(members.newest()::replicaIdOf)
                .toList();
    }

    void resume() {
        takeOversBeforeResuming = members.successors().size();
    }

    private int replacementsLeft() {
        int used = members.successors().size() - takeOversBeforeResuming;
        return Math.max(0, ModelMembers.faultsOf(members.newest()) - used);
    }

    private List<Integer> skippedOf(String party) {
        return toSkip().stream()
                .filter(voter ->
                        members.newest().holder(voter).orElseThrow().party().equals(party))
                .toList();
    }

    /** The standbys of a party that may take over now, the most available first. */
    private List<ClientId> candidates(String party) {
        return skippedOf(party).isEmpty() || members.isProposed() || replacementsLeft() == 0
                ? List.of()
                : members.newest().members().values().stream()
                        .filter(member -> member.party().equals(party))
                        .filter(member ->
                                member.isStandby() && !sanctioned.keys().contains(member.key()))
                        .map(Member::key)
                        .sorted(Comparator.comparing(key -> attendance.of(key).present(), Comparator.reverseOrder()))
                        .toList();
    }

    void takeOver(CoreModel.Step step, long executed) {
        require(members.isMember(step.sender()), CoreRefusal.TAKE_OVER_NOT_AWAITED);
        String party = members.partyOf(step.sender());
        require(candidates(party).contains(step.sender()), CoreRefusal.TAKE_OVER_NOT_AWAITED);
        require(executed >= step.sequence() - STANDBY_LAG_BATCHES_MAX, CoreRefusal.STANDBY_LAGS);
        members.takeOver(skippedOf(party).get(0), step.sender());
    }

    List<ClientId> convictedMembers() {
        return entries.stream()
                .filter(each -> each.lift.isEmpty() && members.isMember(each.offense.key()))
                .map(each -> each.offense.key())
                .toList();
    }

    FaultRecord record() {
        List<ClientId> convicted = convictedMembers();
        List<FaultRecord.Entry> replicas = new ArrayList<>();
        members.newest().members().forEach((replicaId, member) -> {
            FaultRecord.Role waiting = member.isStandby() ? FaultRecord.Role.STANDBY : FaultRecord.Role.LEARNER;
            replicas.add(new FaultRecord.Entry(
                    replicaId,
                    member.key(),
                    member.party(),
                    member.votes() ? FaultRecord.Role.VOTER : waiting,
                    convicted.contains(member.key()),
                    members.skipped().contains(replicaId),
                    attendance.of(member.key())));
        });
        return new FaultRecord(replicas, entries.stream().map(this::conviction).toList(), replacementsLeft());
    }

    private Conviction conviction(Entry entry) {
        ModelEvidence.Offense offense = entry.offense;
        return new Conviction(
                entry.number,
                offense.replicaId(),
                offense.key(),
                members.partyOf(offense.key()),
                offense.kind(),
                offense.sequence(),
                entry.accusation.sender(),
                entry.accusation.sequence(),
                timeOf(entry.accusation),
                entry.lift,
                Optional.ofNullable(members.successors().get(offense.key())).filter(_ -> isNewest(entry)));
    }

    void compare(GroupState state, FirstDifference found) {
        FaultRecord expected = record();
        FaultRecord actual = state.faultRecord();
        found.expect("the list of convictions", expected.convictions(), actual.convictions());
        found.expect("the record of replicas", expected.replicas(), actual.replicas());
        found.expect("the number of replacements left", expected.replacementsLeft(), actual.replacementsLeft());
        List<ClientId> convicted = convictedMembers();
        Confirmation own = new Confirmation(convicted, convicted.isEmpty() ? ByteString.EMPTY : refutation);
        ByteString confirmation = CoreCommandProto.newBuilder()
                .setConfirmConvicted(ByteString.copyFrom(Lists.transform(convicted, ClientId::key))
                        .concat(own.refutation()))
                .build()
                .toByteString();
        for (Member member : members.newest().members().values()) {
            boolean owes = member.votes()
                    && !confirmed.getOrDefault(member.key(), sanctioned).equals(own);
            found.expect(
                    "the confirmation that a member must send",
                    Optional.of(confirmation).filter(_ -> owes),
                    state.toConfirm(member.key()));
            found.expect(
                    "a standby's rank to take over",
                    candidates(member.party()).indexOf(member.key()),
                    state.rankToTakeOver(member.key()).orElse(-1));
        }
    }
}
