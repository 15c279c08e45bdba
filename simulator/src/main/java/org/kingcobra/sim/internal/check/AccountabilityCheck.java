package org.kingcobra.sim.internal.check;

import static org.kingcobra.sim.check.InvariantId.AGREEMENT;
import static org.kingcobra.sim.check.InvariantId.FAULTS_ARE_REPORTED;
import static org.kingcobra.sim.check.InvariantId.NO_FALSE_ACCUSATION;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.node.client.ReceivedAnswers;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.status.ReplicaFault;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.internal.check.History.SignedEnvelopes;
import org.kingcobra.sim.internal.event.Check;
import org.kingcobra.sim.internal.event.SimEvent;
import org.kingcobra.sim.internal.event.SimEvent.Answered;
import org.kingcobra.sim.internal.event.SimEvent.Blamed;
import org.kingcobra.sim.internal.event.SimEvent.ReplyReceived;
import org.kingcobra.sim.internal.event.SimEvent.Reported;
import org.kingcobra.sim.internal.event.SimEvent.RunEnded;
import org.kingcobra.sim.internal.event.SimEvent.Suspected;
import org.kingcobra.sim.internal.event.Violations;

/**
 * Invariants of accusations: none hits an honest replica, and clients blame false answers. See also
 * {@link FaultReportingCheck}.
 */
final class AccountabilityCheck {
    private AccountabilityCheck() {}

    /**
     * Checks {@code no-false-accusation}: no honest replica is accused, even an amnesiac one, and all evidence
     * convinces an outsider.
     */
    record Accuracy(SignedEnvelopes asked, RunContext context, Violations findings) implements Check {
        @Override
        public void on(SimEvent event) {
            switch (event) {
                case Reported reported -> onReported(reported);
                case Blamed blamed -> onBlamed(blamed);
                case Suspected suspected -> onSuspected(suspected);
                default -> {}
            }
        }

        private void onReported(Reported event) {
            Evidence evidence = event.evidence();
            if (context.isAccountable(evidence.accused())) {
                add(event, "there is evidence against an honest one");
            }
            if (context.isCorrect(event.replicaId()) && !context.proves().test(evidence)) {
                add(event, "the evidence proves nothing");
            }
            if (context.isCorrect(event.replicaId())
                    && evidence instanceof Evidence.ForgedEnvelope forged
                    && isSigned(forged)) {
                add(event, "the envelope that it proposed was signed by its client");
            }
        }

        private boolean isSigned(Evidence.ForgedEnvelope forged) {
            int index = forged.index();
            return index >= 0
                    && index < forged.batch().envelopes().size()
                    && asked.find(forged.batch().envelopes().get(index)).isPresent();
        }

        /**
         * A nondeterministic service makes honest replicas contradict each other. The invariant {@code agreement}
         * reports that.
         */
        private void onBlamed(Blamed event) {
            ReplicaFault fault = event.fault();
            boolean isWithinBound = IntStream.range(0, context.replicas())
                            .filter(any -> !context.isAccountable(any))
                            .count()
                    <= RunContext.faultyMax(context.chain().newest().voters());
            boolean isOutvoted =
                    fault.kind() == ReplicaFault.Kind.DISPUTED || fault.kind() == ReplicaFault.Kind.FALSE_READ;
            if ((fault.isProof() || (isOutvoted && isWithinBound))
                    && context.isAccountable(fault.replica())
                    && !findings.has(AGREEMENT)) {
                findings.add(new Violation(
                        NO_FALSE_ACCUSATION,
                        event.atMicros(),
                        event.node(),
                        0,
                        (fault.isProof() ? "a client holds proof against replica " : "a client suspects replica ")
                                + fault.replica() + ", which is honest"));
            }
        }

        /** A suspicion is no proof, but it must not hit an honest replica either. */
        private void onSuspected(Suspected event) {
            if (context.isAccountable(event.suspect())) {
                findings.add(
                        NO_FALSE_ACCUSATION,
                        event,
                        "replica " + event.replicaId() + " suspects replica " + event.suspect() + ", which is honest: "
                                + event.reason());
            }
        }

        private void add(Reported event, String what) {
            findings.add(
                    NO_FALSE_ACCUSATION,
                    event,
                    "replica " + event.replicaId() + " reports replica "
                            + event.evidence().accused() + ": " + what);
        }
    }

    /**
     * Checks {@code faults-are-reported}: a replica signs a result that contradicts the one that f+1 replicas have
     * signed. The client must blame it once it has accepted a reply. A replica is exempt if it has sent as many
     * different replies as a client keeps.
     */
    static final class Blame implements Check {
        private record Question(int node, OperationId first) {}

        private record Outcome(ByteString chainHead, ByteString root) {}

        private record Claim(int replica, SignedReply reply) {}

        /** The replies that a client has received for one envelope. */
        private static final class Answers {
            /** The different replies of each replica. */
            private final ListMultimap<Integer, SignedReply> different = ArrayListMultimap.create(); // never iterated
            /** By sequence and then by claimed outcome, the replies that claim it. */
            private final TreeMap<Long, Map<Outcome, List<Claim>>> claims = new TreeMap<>();

            private final long configuration;
            private boolean isAnswered;

            Answers(long configuration) {
                this.configuration = configuration;
            }

            void add(int from, SignedReply reply, Attestation attestation) {
                Claim claim = new Claim(from, reply);
                if (!different.containsEntry(from, reply)) {
                    different.put(from, reply);
                    claims.computeIfAbsent(attestation.getSequence(), any -> new LinkedHashMap<>())
                            .computeIfAbsent(
                                    new Outcome(attestation.getChainHead(), attestation.getRoot()),
                                    any -> new ArrayList<>())
                            .add(claim);
                }
            }
        }

        private record Owed(Question question, int replica) {}

        private final RunContext context;
        private final Violations findings;
        private final Map<Question, Answers> questions = new HashMap<>(); // never iterated
        private final LinkedHashMap<Owed, Violation> owed = new LinkedHashMap<>();
        private final Set<Owed> blamed = new HashSet<>(); // never iterated

        Blame(RunContext context, Violations findings) {
            this.context = context;
            this.findings = findings;
        }

        @Override
        public void on(SimEvent event) {
            switch (event) {
                case ReplyReceived received -> onReplyReceived(received);
                case Answered answered -> onAnswered(answered);
                case Blamed blamedEvent -> onBlamed(blamedEvent);
                case RunEnded _ -> onRunEnded();
                default -> {}
            }
        }

        private void onReplyReceived(ReplyReceived event) {
            try {
                Attestation attestation = Attestation.parseFrom(event.reply().getAttestation());
                if (!attestation.getHistory().isEmpty()) {
                    return; // The client drops an answer of another history.
                }
                Question question = new Question(event.node(), event.first());
                Answers answers = questions.computeIfAbsent(
                        question, any -> new Answers(context.view().configurationOf(event.node())));
                answers.add(event.replica(), event.reply(), attestation);
                judge(event.atMicros(), question, answers, attestation.getSequence());
            } catch (InvalidProtocolBufferException e) {
                return; // An unreadable reply claims nothing.
            }
        }

        private void onAnswered(Answered event) {
            Question question = new Question(event.node(), event.first());
            Answers answers = questions.computeIfAbsent(
                    question, any -> new Answers(context.view().configurationOf(event.node())));
            answers.isAnswered = true;
            List.copyOf(answers.claims.keySet())
                    .forEach(sequence -> judge(event.atMicros(), question, answers, sequence));
        }

        private void judge(long atMicros, Question question, Answers answers, long sequence) {
            Map<Outcome, List<Claim>> claims = answers.claims.getOrDefault(sequence, Map.of());
            if (!answers.isAnswered || claims.size() < 2) {
                return;
            }
            Configuration newest = context.chain().newest();
            if (answers.configuration != newest.number()) {
                return; // The client drops the answers of replaced keys, and f may have changed.
            }
            Map<Outcome, TreeSet<Integer>> signers = new LinkedHashMap<>();
            claims.forEach((outcome, all) -> all.forEach(claim -> {
                if (context.isSignedBy().test(claim.replica(), claim.reply())) {
                    signers.computeIfAbsent(outcome, any -> new TreeSet<>()).add(claim.replica());
                }
            }));
            List<Outcome> truths = signers.entrySet().stream()
                    .filter(outcome -> outcome.getValue().size() > RunContext.faultyMax(newest.voters()))
                    .map(Map.Entry::getKey)
                    .toList();
            if (truths.size() == 1) {
                signers.remove(truths.get(0));
                signers.values()
                        .forEach(byzantine ->
                                byzantine.forEach(faulty -> owes(atMicros, question, answers, faulty, sequence)));
            }
        }

        private void owes(long atMicros, Question question, Answers answers, int faulty, long sequence) {
            if (answers.different.get(faulty).size() < ReceivedAnswers.ANSWERS_PER_REPLICA_MAX) {
                String what = "client " + question.node() + " got a reply to operation "
                        + question.first().number() + " that f+1 replicas contradict, from replica " + faulty
                        + ", and does not blame it";
                owed.putIfAbsent(
                        new Owed(question, faulty),
                        new Violation(FAULTS_ARE_REPORTED, atMicros, question.node(), sequence, what));
            }
        }

        private void onBlamed(Blamed event) {
            ReplicaFault fault = event.fault();
            if (fault.isProof() || fault.kind() == ReplicaFault.Kind.DISPUTED) {
                fault.operation()
                        .ifPresent(id -> blamed.add(new Owed(new Question(event.node(), id), fault.replica())));
            }
        }

        private void onRunEnded() {
            owed.forEach((debt, violation) -> {
                if (!blamed.contains(debt)) {
                    findings.add(violation);
                }
            });
        }
    }
}
