package org.kingcobra.planted;

import static org.kingcobra.planted.PlantedBug.bug;

import java.util.List;

/** Bugs in a replica's durable state, and in its catching up. */
final class RecoveryBugs {
    private static final String ORDER = "org.kingcobra.bft.internal.order.";
    private static final String TRANSFER = "org.kingcobra.bft.internal.storage.transfer.";

    private RecoveryBugs() {}

    static List<PlantedBug> memory() {
        return List.of(
                bug(
                        "write-forgotten-at-restart",
                        "after a restart a replica has forgotten its WRITEs",
                        new Edit(ORDER + "ConsensusLog", "instance.recallWrite(write);", "")),
                bug(
                        "lock-forgotten-at-restart",
                        "after a restart a replica has forgotten its ACCEPTs",
                        new Edit(
                                ORDER + "ConsensusLog",
                                ".ifPresent(instance -> instance.recallAccept(accept, lock));",
                                ".isPresent();")),
                bug(
                        "stop-forgotten-at-restart",
                        "after a restart a replica votes in a regency that it had stopped",
                        new Edit(
                                ORDER + "RegencyHistory",
                                "stops.merge(stop.slot().membership(), stop, RegencyHistory::later);",
                                "")),
                bug(
                        "leads-again-after-restart",
                        "after a restart a leader proposes in the regency in which it had proposed before",
                        new Edit(
                                ORDER + "RegencyHistory",
                                "return lastLed != null && lastLed >= regency;",
                                "return false;")),
                bug(
                        "votes-without-memory",
                        "a replica that has lost its disk votes at once",
                        new Edit(
                                ORDER + "OrderState",
                                "return isVoter && roster.holds(me, incarnation);",
                                "return true;")),
                bug(
                        "what-a-kill-has-left-passes-for-synced",
                        "a replica whose process was killed repeats votes that are not on its disk yet",
                        new Edit(
                                "org.kingcobra.bft.internal.storage.log.WriteBarrier",
                                "return ready.isPresent() && log.synced() >= Math.max(ready.getAsLong(), effect.needs());",
                                "return log.synced() >= effect.needs();")),
                bug(
                        "torn-tail-passes-for-damage",
                        "half a record at the end of its log makes a replica forget all its votes",
                        new Edit(
                                "org.kingcobra.bft.internal.storage.log.Recovery",
                                "if (chain.position() < marked) {",
                                "if (chain.position() < marked || isTorn) {")),
                bug(
                        "log-never-deleted",
                        "files of the log that are not needed any more stay on the disk",
                        new Edit(
                                "org.kingcobra.bft.internal.storage.log.ReplicaLog",
                                "deletions.add(new Deletion(writes, removal));",
                                "")));
    }

    private static PlantedBug snapshotAtEachLeaderChange() {
        return bug(
                "snapshot-at-each-leader-change",
                "a replica that is replaying its peers' logs fetches another state at each leader change",
                new Edit(
                        ORDER + "LeaderChange",
                        "for (Certificate decision : body.executed()) {",
                        "body.stable().filter(stable -> stable.sequence() > state.instances.executed())"
                                + ".ifPresent(stable -> state.emit(new Effect.Behind(stable, state.instances.delivered())));"
                                + " for (Certificate decision : body.executed()) {"));
    }

    static List<PlantedBug> catchingUp() {
        return List.of(
                bug(
                        "state-without-room-forgotten",
                        "a replica continues from a transferred state that does not fit on its disk",
                        new Edit(
                                "org.kingcobra.bft.internal.storage.log.WriteBarrier",
                                "unwritten.add(() -> write(state));",
                                "unwritten.add(() -> write(state) || true);")),
                snapshotAtEachLeaderChange(),
                bug(
                        "decision-of-a-peer-believed",
                        "a peer's decision is accepted without a check of its certificate",
                        new Edit(
                                ORDER + "Retransmission",
                                "state.requireValid(certificate, SignedKind.ACCEPT)",
                                "certificate.kind() == SignedKind.ACCEPT")),
                bug(
                        "checkpoint-of-one-donor",
                        "a checkpoint that one donor names needs no quorum's signatures",
                        new Edit(
                                TRANSFER + "StateTransfer",
                                " && newest.certificate().stream().allMatch(this::isValid)",
                                "")),
                bug(
                        "manifest-not-verified",
                        "a donor's list of chunks is not verified",
                        new Edit(
                                TRANSFER + "Download",
                                "if (answer.manifest().digest().equals(target.digest())) {",
                                "if (answer.sequence() == target.sequence()) {")),
                bug(
                        "chunk-not-verified",
                        "a donor's chunk of a state is not verified",
                        new Edit(
                                TRANSFER + "Download",
                                "if (page.digest().equals(expected)) {",
                                "if (!answer.bytes().isEmpty()) {")),
                bug(
                        "membership-begins-at-once",
                        "a membership decides from the next sequence on, for which others may have voted already",
                        new Edit(
                                "org.kingcobra.bft.internal.execution.governance.Memberships",
                                "Math.addExact(sequence, rules.window())",
                                "Math.addExact(sequence, 1)")),
                bug(
                        "membership-begins-one-early",
                        "a membership decides one sequence before all replicas can know of it",
                        new Edit(
                                "org.kingcobra.bft.internal.execution.governance.Memberships",
                                "Math.addExact(sequence, rules.window())",
                                "Math.addExact(sequence, Math.max(1, rules.window() - 1))")));
    }

    static List<PlantedBug> restoring() {
        return List.of(
                bug(
                        "retired-keys-outbid-a-checkpoint",
                        "a recovery takes the checkpoint of the latest batch, also if retired keys have signed it",
                        new Edit(
                                "org.kingcobra.bft.internal.archive.backup.StoredGroup",
                                "Comparator.comparingLong(StoredHistory::configurationOf).thenComparingLong(Certificate::sequence)",
                                "Comparator.comparingLong(Certificate::sequence)")),
                bug( // The memory engine of RheaKV 1.3.15 does this, so a deleted key comes back.
                        "transfer-keeps-removed-entries",
                        "a transferred state is merged into the replica's own, so removed entries stay",
                        new Edit(
                                "org.kingcobra.bft.internal.node.replica.CheckpointStates",
                                "fresh.restore(state.state());",
                                "fresh.restore(before.snapshot()); fresh.restore(state.state());"),
                        new Edit(
                                "org.kingcobra.bft.internal.storage.state.ReplicatedMap",
                                "entries.clear(); List<Map.Entry<K, V>> decoded",
                                "List<Map.Entry<K, V>> decoded"),
                        new Edit(
                                "org.kingcobra.bft.internal.storage.state.ReplicatedMap",
                                "pages.restore(decoded);",
                                """
                                decoded.forEach(entry -> entries.put(entry.getKey(), entry.getValue()));
                                decoded.clear();
                                entries.forEach((key, value) -> decoded.add(Map.entry(key, value)));
                                entries.clear();
                                pages.restore(decoded);
                                """)),
                bug(
                        "quorum-opens-a-breaker",
                        "the votes of a quorum open a circuit breaker, although another voter may have answered the batch",
                        new Edit(
                                "org.kingcobra.bft.internal.execution.breaker.Ruling",
                                "return isByAuthority(signers)",
                                "return isByAuthority(signers) || signatures.size() >= signers.size().quorum()")),
                bug(
                        "one-claim-ends-a-vote",
                        "a replica withdraws its vote for a circuit breaker when a single peer claims to have finished the batch",
                        new Edit(
                                "org.kingcobra.bft.internal.node.replica.BreakerVoting",
                                "current.size().oneCorrect()",
                                "1")),
                bug(
                        "breaker-always-names-the-client",
                        "each circuit breaker covers one client, which is too wide for a gateway and too narrow for a bad stored value",
                        new Edit(
                                "org.kingcobra.bft.internal.execution.RequestTracker",
                                "breakers.escalated(run, isDatabase)",
                                "run.forAllRequests()")),
                bug(
                        "breaker-never-covers-everybody",
                        "a handler that hangs for all clients costs a restart for each of them",
                        new Edit(
                                "org.kingcobra.bft.internal.execution.breaker.OpenBreakers",
                                "earlier.size() + 1 >= breakersMax",
                                "false")));
    }
}
