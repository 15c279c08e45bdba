package org.kingcobra.planted;

import static org.kingcobra.planted.PlantedBug.bug;

import java.util.List;

/** Bugs around consensus: in reconfiguration, log cuts, calls, reads, admission, boots and switches of the release. */
final class OperationBugs {
    private static final String INTERNAL = "org.kingcobra.bft.internal.";

    private OperationBugs() {}

    static List<PlantedBug> reconfiguration() {
        return List.of(
                bug(
                        "one-signature-proves-a-link",
                        "a link of the configuration chain needs Q signatures, but only one of them must be valid",
                        new Edit("org.kingcobra.bft.membership.ConfigurationChain", ".allMatch(", ".anyMatch(")),
                bug(
                        "voter-retires-before-its-successor-votes",
                        "a voter stops as soon as it has a successor, so a planned key rotation counts as a fault",
                        new Edit(
                                INTERNAL + "node.replica.ReconfigurationHandler",
                                ".filter(this::isOver)",
                                ".filter(last -> isOver(last) || last.members().values().stream().anyMatch(member -> member.succeeds(config.replica().replicaId())))")),
                bug(
                        "erasure-skips-the-maps",
                        "an erasure rewrites no pages, so removed entries stay in the old runs of a map",
                        new Edit(INTERNAL + "execution.governance.Erasure", "maps.forEach(RunMap::markStale);", "")),
                bug(
                                "endorsement-not-verified",
                                "any bytes from a voter pass for its signature of the next configuration",
                                new Edit(
                                        INTERNAL + "execution.governance.Configurations",
                                        "signatures.verify(command.client(), statement, signature)",
                                        "!signature.isEmpty()"))
                        .inReconfiguration(),
                bug( // In jgroups-raft 1.1.4, a restart from a snapshot brings the old majority back.
                                "quorum-of-the-genesis",
                                "a replica that starts from a snapshot counts the quorums of its old group file",
                                new Edit(
                                        INTERNAL + "order.OrderState",
                                        "this.past = new RegencyHistory();",
                                        "this.past = new RegencyHistory(); this.isRestored = incarnation.stable().isPresent();"),
                                new Edit(
                                        INTERNAL + "order.OrderState",
                                        "int quorum() { return membership.size()",
                                        "boolean isRestored; int quorum() { return (isRestored ? membership.numbered(0) : membership).size()"))
                        .inReconfiguration());
    }

    static List<PlantedBug> releases() {
        return List.of(
                bug(
                        "tail-runs-on-the-new-release",
                        "a replica that has missed a switch replays the batches of the old release on the new one",
                        new Edit(
                                INTERNAL + "node.replica.ReleaseCheck",
                                "return executor.ownPlatform().runs(active);",
                                "return executor.ownPlatform().runs(active) || needsLaterState(executor);")),
                bug(
                        "migration-runs-twice",
                        "the next release also repeats the migration of the release that has written a value",
                        new Edit(
                                "org.kingcobra.bft.service.ServiceMap",
                                ".subMap(stored.version(), false,",
                                ".subMap(stored.version(), true,")));
    }

    static List<PlantedBug> logCuts() {
        return List.of(
                bug(
                        "cut-one-sequence-too-far",
                        "a cut of the log also drops a segment that ends just after the checkpoint",
                        new Edit(
                                INTERNAL + "storage.log.SegmentWriter",
                                "if (segment.getValue() > sequence) {",
                                "if (segment.getValue() > sequence + 1) {")),
                bug(
                        "cut-drops-promises",
                        "a cut of the log drops the STOP and the regencies of the current membership",
                        new Edit(
                                INTERNAL + "storage.log.SegmentWriter",
                                "RecordTopic.firstOf(checkpoint.slot().membership())",
                                "RecordTopic.firstOf(checkpoint.slot().membership() + 1)")));
    }

    static List<PlantedBug> calls() {
        return List.of(
                bug(
                        "canceled-command-stays-queued",
                        "a client reports a cancelled command as not sent, but leaves it in its queue",
                        new Edit(
                                INTERNAL + "node.client.OperationQueue",
                                "operations.remove();",
                                "waitingBytes += bytes(operation);")),
                bug(
                        "timeout-denies-a-sent-command",
                        "at its deadline, a command in flight is reported as not sent",
                        new Edit(
                                INTERNAL + "node.client.ClientCore",
                                "this::expireSent",
                                "(caller, number) -> expireUnsent(caller)")));
    }

    static List<PlantedBug> reads() {
        return List.of(
                bug(
                        "read-waits-for-too-low-a-mark",
                        "a fast read waits for the (f+1)-th smallest mark, not for the Q-th",
                        new Edit(INTERNAL + "node.client.FastRead", "marks[size.quorum() - 1]", "marks[size.f()]")),
                bug(
                        "read-trusts-its-runners",
                        "a fast read ignores how far the replicas have voted that send a mark without a result",
                        new Edit(
                                INTERNAL + "node.client.FastRead",
                                "report.firstAccepted = report.mark.accepted();",
                                "report.firstAccepted = report.result == null ? 0 : report.mark.accepted();")),
                bug(
                        "amnesiac-answers-reads",
                        "a replica that has lost its votes reports marks before it has rejoined",
                        new Edit(
                                INTERNAL + "order.OrderState",
                                "Optional<ReadMark> readMark() { if (!takesPart() || diverged) {",
                                "Optional<ReadMark> readMark() { if (diverged) {")),
                bug( // jgroups-raft 1.1.4 does this: a leader that is cut off confirms a write that is then lost.
                        "read-commits-a-waiting-write",
                        "on a read, a leader takes its next undecided proposal for decided",
                        new Edit(INTERNAL + "node.replica.ReplicaNode", "reads.add(request, atMicros);", """
                                if (!barrier.isStuck()) {
                                    performAll(barrier.offer(order.beforeRead()));
                                    run();
                                }
                                reads.add(request, atMicros);
                                """),
                        new Edit(INTERNAL + "order.OrderingReplica", "public Optional<ReadMark> readMark() {", """
                                public List<Effect> beforeRead() {
                                    state.instances.find(state.instances.delivered() + 1)
                                            .filter(next -> state.leads() && !next.isDecided())
                                            .ifPresent(next -> next.ownWrite().ifPresent(own -> {
                                                next.decide(Certificate.of(List.of(
                                                        state.sign(SignedKind.ACCEPT, own.slot(), own.digest()))));
                                                voting.advance(next);
                                            }));
                                    return state.takeEffects();
                                }

                                public Optional<ReadMark> readMark() {
                                """)));
    }

    static List<PlantedBug> admission() {
        return List.of(
                bug(
                        "progress-does-not-restart-the-timer",
                        "a follower times its oldest envelope until all of it is executed",
                        new Edit(
                                INTERNAL + "pool.RequestPool",
                                ".ifPresent(oldest -> restartTimer(nowMicros));",
                                ".isPresent();")),
                bug(
                        "served-envelope-keeps-its-turn",
                        "an unfinished envelope keeps its turn, although the batch has worked for it",
                        new Edit(
                                INTERNAL + "pool.RequestPool",
                                "/* keepsTurn= */ !done.hasProgressed()",
                                "/* keepsTurn= */ true")));
    }

    static List<PlantedBug> boots() {
        return List.of(
                bug(
                        "first-boot-token-kept",
                        "the token of the first boot stays on the disk",
                        new Edit(INTERNAL + "storage.log.FirstBoot", "opened.log().deleteOnceSynced(TOKEN);", "")),
                bug(
                        "latest-token-witnessed",
                        "a witness stores the latest boot token of a peer, not the first",
                        new Edit(
                                INTERNAL + "node.replica.FirstBootPoll",
                                "return record.getWitnessed(replicaId).isEmpty()",
                                "return !record.getWitnessed(replicaId).equals(token)")),
                bug(
                        "bootstrap-proof-not-verified",
                        "a peer's proof of a bootstrap is decoded, but not verified",
                        new Edit(
                                INTERNAL + "node.replica.Startup",
                                "isVerified(shown) || shown.isValid(self.genesis(), self.signatures())",
                                "true")),
                bug(
                        "one-announcer-makes-a-history",
                        "a replica joins a history that a single peer announces without a proof",
                        new Edit(
                                INTERNAL + "node.replica.HistoryAnnouncements",
                                "candidate.proof.isPresent() || hasCorrectAnnouncer(candidate, group)",
                                "true")),
                bug(
                        "first-proof-wins",
                        "a replica joins the first proven history, before its other peers have answered",
                        new Edit(
                                INTERNAL + "node.replica.Startup",
                                "hasWaited || announcements.hasCorrectAnnouncer(candidate, group)",
                                "true")),
                bug(
                        "non-founder-votes-at-once",
                        "a replica whose token is not in a bootstrap votes there as its first incarnation",
                        new Edit(
                                INTERNAL + "node.replica.FirstBootPoll",
                                "if (confirming > voters.f()) {",
                                "if (confirming >= 0) {")),
                bug(
                        "failed-sync-stays-cached",
                        "a replica stops after a failed sync, and leaves its bytes in the system's cache",
                        new Edit(INTERNAL + "storage.log.FailedSync", "file.truncate(keptBytes);", "")),
                bug(
                        "stale-folder-trusted",
                        "a replica orders from an old copy of its folder while a voter is absent",
                        new Edit(INTERNAL + "node.replica.Startup", "!RollCall.isStale(io.folderAgeMicros())", "true")),
                bug(
                        "empty-folders-start-over",
                        "replicas with empty folders bootstrap a history while a voter is absent",
                        new Edit(
                                INTERNAL + "node.replica.Startup",
                                "rollCall.complete(group, Optional.empty())",
                                "true")));
    }

    static List<PlantedBug> limits() {
        return List.of(
                bug(
                        "listener-forgets-its-position",
                        "a listener reads from the newest event at each hint",
                        new Edit(
                                "org.kingcobra.bft.events.EventFeed",
                                "read(follower.request())",
                                "read(follower.requestForNewest())")),
                bug(
                        "withheld-clock-reported",
                        "a replica notices that its clock has jumped, but still reports the reading",
                        new Edit(
                                INTERNAL + "node.replica.ClockVerdict",
                                "Standing.WITHHELD, knownMicros",
                                "Standing.WITHHELD, readingMicros")),
                bug(
                        "budget-refilled-twice",
                        "a peer's budget is refilled again for time that was already counted",
                        new Edit(
                                INTERNAL + "node.replica.SenderBudgets",
                                "bucket.filledMicros = Math.max(nowMicros, bucket.filledMicros);",
                                "")));
    }
}
