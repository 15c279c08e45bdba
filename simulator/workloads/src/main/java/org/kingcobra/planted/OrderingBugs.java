package org.kingcobra.planted;

import static org.kingcobra.planted.PlantedBug.bug;

import java.util.List;

/** Bugs in the ordering protocol: votes, certificates, the leader change. */
final class OrderingBugs {
    private static final String ORDER = "org.kingcobra.bft.internal.order.";
    private static final String MESSAGE = "org.kingcobra.bft.internal.message.";
    private static final String GROUP_SIZE = "org.kingcobra.bft.model.GroupSize";

    private OrderingBugs() {}

    static List<PlantedBug> certificates() {
        return List.of(
                bug(
                        "same-vote-counts-again",
                        "messages are counted, not the replicas that sent them",
                        in("VoteCollector", "isCovered && !earlier.contradicts(vote)", "false"),
                        in("VoteCollector", "verified.removeIf(earlier -> isRival(earlier, vote, installed));", "")),
                bug(
                        "unequal-votes-add-up",
                        "a certificate needs Q votes of a regency, for any mix of values",
                        in("VoteCollector", " && vote.digest().equals(any.digest())", "")),
                bug(
                        "votes-of-all-regencies-add-up",
                        "a certificate needs Q votes for a value, from any regencies",
                        in("VoteCollector", "vote.slot().equals(any.slot()) && ", "")),
                bug(
                        "accepts-on-old-writes",
                        "an ACCEPT rests on WRITEs of an earlier regency",
                        in("Voting", "certificateIn(regency, state.quorum())", "anyCertificate(state.quorum())")),
                bug(
                        "decides-by-f-plus-1",
                        "f+1 ACCEPTs decide",
                        in(
                                "Voting",
                                "instance.accepts.anyCertificate(state.quorum())",
                                "instance.accepts.anyCertificate(state.membership.size().oneCorrect())")),
                bug(
                        "locks-by-f-plus-1",
                        "f+1 WRITEs make a lock",
                        in(
                                "Voting",
                                "certificateIn(regency, state.quorum())",
                                "certificateIn(regency, state.membership.size().oneCorrect())")));
    }

    static List<PlantedBug> shortcuts() {
        return List.of(
                bug(
                        "bare-quorum-believed",
                        "Q unverified votes pass for a certificate",
                        in("VoteCollector", "- invalidMax", "")),
                bug(
                        "relayed-vote-believed",
                        "a link vouches for the votes of other replicas",
                        in("Voting", "from == vote.replica() &&", "")),
                bug(
                        "spare-signature-must-hold",
                        "one invalid signature spoils a certificate with Q valid ones",
                        new Edit(MESSAGE + "Membership", "spare--;", "return false;")));
    }

    static List<PlantedBug> rules() {
        return List.of(
                bug(
                                "quorum-is-2f-plus-1",
                                "two quorums of 2f+1 need not share a correct replica where n > 3f+1",
                                new Edit(GROUP_SIZE, "(n + f()) / 2 + 1", "2 * f() + 1"))
                        .among(6),
                bug(
                        "votes-beyond-the-window",
                        "a replica votes although it has not executed the batch one window earlier",
                        in("ConsensusLog", " && sequence <= executed + settings.window()", "")),
                bug(
                        "votes-before-the-sync",
                        "a replica proposes and votes in a regency that no SYNC has started",
                        in("Regencies", "return synced && stopped() <= installed", "return stopped() <= installed")),
                bug(
                        "later-votes-contradict",
                        "votes of different regencies pass for equivocation",
                        new Edit(
                                MESSAGE + "Vote",
                                "slot.equals(other.slot)",
                                "slot.sequence() == other.slot().sequence()")),
                bug(
                        "contradicting-proposals-forgiven",
                        "a leader that proposes two values for a slot is not reported",
                        in(
                                "Proposer",
                                ".ifPresent(first -> leaderChange.accuse(new Evidence.Equivocation(first, vote)));",
                                ".isPresent();")),
                bug(
                        "forged-envelopes-forgiven",
                        "a leader that proposes an unsigned envelope is replaced, but not reported",
                        in(
                                "Voting",
                                "leaderChange.accuse(new Evidence.ForgedEnvelope(proposed, batch, state.validation.forgedEnvelope(batch)));",
                                "state.validation.forgedEnvelope(batch);")),
                bug(
                        "vote-leaves-before-its-fsync",
                        "a WRITE is sent before the log holds it",
                        in(
                                "Voting",
                                "state.emit(new Effect.Append(new LogRecord.Wrote(write, batch.get())));\n        state.broadcast(new Message.VoteMessage(write));",
                                "state.broadcast(new Message.VoteMessage(write));\n        state.emit(new Effect.Append(new LogRecord.Wrote(write, batch.get())));")),
                bug(
                        "checkpoint-leaves-before-its-decisions",
                        "a CHECKPOINT is sent before the log holds the decisions that led to it",
                        in("Effect", "return message instanceof Message.Checkpoint;", "return false;")),
                bug(
                        "skips-an-undecided-sequence",
                        "a decided batch is delivered although an earlier one is undecided",
                        in(
                                "Voting",
                                ".find(state.instances.delivered() + 1)",
                                ".after(state.instances.delivered()).stream()\n                .findFirst()")));
    }

    static List<PlantedBug> newRegency() {
        return List.of(
                bug(
                        "lock-missing-in-stopdata",
                        "a STOPDATA reports decisions, but no locks",
                        in("LeaderChange", ".or(() -> instance.lock().filter(this::isOfThisMembership))", "")),
                bug(
                        "sync-forgets-locks",
                        "the new regency starts from decisions alone",
                        in(
                                "ReproposalChoice",
                                "if (known.sequence() > executed)",
                                "if (known.sequence() > executed && known.kind() == SignedKind.ACCEPT)")),
                bug(
                        "sync-takes-the-oldest-lock",
                        "of two locks the one of the lowest regency is chosen",
                        in(
                                "ReproposalChoice",
                                ": known.slot().regency())",
                                ": Long.MAX_VALUE - 1 - known.slot().regency())")),
                bug(
                        "sync-of-too-few",
                        "f+1 STOPDATAs start a regency",
                        in(
                                "LeaderChange",
                                "proofs.size() >= state.quorum()",
                                "proofs.size() >= state.membership.size().oneCorrect()"),
                        in(
                                "LeaderChange",
                                "distinct >= state.quorum()",
                                "distinct >= state.membership.size().oneCorrect()")),
                bug(
                        "stopdatas-not-distinct",
                        "a SYNC may show one replica's STOPDATA several times",
                        in(
                                "LeaderChange",
                                "distinct == sync.proofs().size()\n                && distinct >= ",
                                "sync.proofs().size() >= ")));
    }

    static List<PlantedBug> leaderChange() {
        return List.of(
                bug(
                        "certificates-not-verified",
                        "a certificate's signatures are counted, not checked",
                        new Edit(
                                MESSAGE + "Certificate", "\n                && membership.isSignedByQuorum(this)", "")),
                bug(
                        "stop-said-once",
                        "a STOP that is lost is never sent again",
                        in(
                                "Retransmission",
                                "regencies.ownStop().ifPresent(stop -> state.send(from, new Message.Stop(stop)));",
                                "")),
                bug(
                        "silent-new-leader-waited-for",
                        "a leader that does not start its regency is never replaced",
                        in("FailureDetector", "return timeout.startByMicros();", "return NEVER;")),
                bug(
                        "starved-leader-loses-its-turn",
                        "a replica that a faulty leader starves fetches from one peer at a time, and answers no PING",
                        in("StarvationGuard", "isAbsent = reportedByOneCorrect < 0", "isAbsent = true")));
    }

    static List<PlantedBug> reads() {
        return List.of(
                bug(
                        "read-without-marks",
                        "a fast read takes f+1 equal answers however old they are",
                        new Edit("org.kingcobra.bft.internal.node.client.FastRead", "marks[size.quorum() - 1]", "0")),
                bug(
                        "read-mark-without-accepts",
                        "a replica reports to a reader its last executed sequence, and not its last vote",
                        in(
                                "OrderState",
                                "accepted = instance.ownAccept().isPresent() ? instance.sequence : accepted;",
                                "")),
                bug(
                        "pool-without-limit",
                        "a replica keeps all envelopes that anybody sends it",
                        new Edit(
                                "org.kingcobra.bft.internal.pool.RequestPool",
                                "while (bytes > envelopesMax * unitBytes &&",
                                "while (bytes < 0 &&")));
    }

    private static Edit in(String type, String shipped, String planted) {
        return new Edit(ORDER + type, shipped, planted);
    }
}
