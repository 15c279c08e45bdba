package org.kingcobra.sim.internal.check;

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
import org.kingcobra.bft.OperationId;
import org.kingcobra.bft.ReplicaFault;
import org.kingcobra.bft.internal.client.ReceivedAnswers;
import org.kingcobra.bft.internal.execution.SignedReplies;
import org.kingcobra.bft.internal.message.Evidence;
import org.kingcobra.bft.internal.wire.Attestation;
import org.kingcobra.bft.internal.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.sim.check.Check;
import org.kingcobra.sim.check.SimEvent;
import org.kingcobra.sim.check.SimEvent.Answered;
import org.kingcobra.sim.check.SimEvent.Blamed;
import org.kingcobra.sim.check.SimEvent.ReplyReceived;
import org.kingcobra.sim.check.SimEvent.Reported;
import org.kingcobra.sim.check.SimEvent.RunEnded;
import org.kingcobra.sim.check.SimEvent.Suspected;
import org.kingcobra.sim.check.Violation;
import org.kingcobra.sim.check.Violations;
import org.kingcobra.sim.internal.check.History.SignedEnvelopes;

/** Invariants of accusations: none hits an honest replica, and clients blame false answers. See also {@link Completeness}. */
final class Accountability {
    private Accountability() {}

    /** I10: nobody honest is ever accused, whatever it has forgotten, and what accuses somebody convinces strangers. */
    static final class Accuracy implements Check {
        private final SignedEnvelopes asked;
        private final RunContext facts;
        private final Violations findings;

        Accuracy(SignedEnvelopes asked, RunContext facts, Violations findings) {
            this.asked = asked;
            this.facts = facts;
            this.findings = findings;
        }

        @Override
public void on(SimEvent event) {
if (event instanceof Reported reported) {
onReported(reported);
} else if (event instanceof Blamed blamed) {
onBlamed(blamed);
} else if (event instanceof Suspected suspected) {
onSuspected(suspected);
}
}

private void onReported(Reported event) {
long atMicros = event.atMicros();
int replicaId = event.replicaId();
Evidence evidence = event.evidence();
            if (facts.isAccountable(evidence.accused())) {
                add(atMicros, replicaId, evidence, "there is evidence against an honest one");
            }
            if (facts.isCorrect(replicaId) && !facts.proves().test(evidence)) {
                add(atMicros, replicaId, evidence, "the evidence proves nothing");
            }
            if (facts.isCorrect(replicaId) && evidence instanceof Evidence.ForgedEnvelope forged && isSigned(forged)) {
                add(atMicros, replicaId, evidence, "the envelope that it proposed was signed by its client");
            }
        }

        private boolean isSigned(Evidence.ForgedEnvelope forged) {
            int index = forged.index();
            return index >= 0
                    && index < forged.batch().envelopes().size()
                    && asked.find(forged.batch().envelopes().get(index)).isPresent();
        }

        /** A service that is not deterministic makes honest replicas contradict each other: that is I1's to tell. */
        private void onBlamed(Blamed event) {
ReplicaFault fault = event.fault();
            if (fault.isProof() && facts.isAccountable(fault.replica()) && !findings.has("I1")) {
                findings.add(new Violation(
                        "I10",
                        event.atMicros(),
                        event.node(),
                        0,
                        "a client holds proof against replica " + fault.replica() + ", which is honest"));
            }
        }

        /** No proof, and wrong all the same. */
        private void onSuspected(Suspected event) {
            if (facts.isAccountable(event.suspect())) {
                findings.add(new Violation(
                        "I10",
                        event.atMicros(),
                        event.replicaId(),
                        0,
                        "replica " + event.replicaId() + " suspects replica " + event.suspect() + ", which is honest: " + event.reason()));
            }
        }

        private void add(long atMicros, int replicaId, Evidence evidence, String what) {
            findings.add(new Violation(
                    "I10",
                    atMicros,
                    replicaId,
                    0,
                    "replica " + replicaId + " reports replica " + evidence.accused() + ": " + what));
        }
    }

    /**
     * I11: a replica that signs to a client that a batch came to something else than f+1 replicas have signed to it is blamed by the client, once
     * that believes an answer. A replica that tells as many different things as a client keeps may go on unblamed.
     */
    static final class Blame implements Check {
        private record Question(int node, OperationId first) {}

        private record Place(ByteString chainHead, ByteString root) {}

        private record Said(int replica, SignedReply reply) {}

        /** What a client was told in answer to one question. */
        private static final class Answers {
            /** The different replies of each replica. */
            private final ListMultimap<Integer, SignedReply> different = ArrayListMultimap.create(); // never iterated
            /** By sequence, who says what of it. */
            private final TreeMap<Long, Map<Place, List<Said>>> told = new TreeMap<>();

            private final long configuration;
            private boolean isAnswered;

            Answers(long configuration) {
                this.configuration = configuration;
            }

            void add(int from, SignedReply reply, Attestation attestation) {
                Said said = new Said(from, reply);
                if (!different.containsEntry(from, reply)) {
                    different.put(from, reply);
                    told.computeIfAbsent(attestation.getSequence(), any -> new LinkedHashMap<>())
                            .computeIfAbsent(
                                    new Place(attestation.getChainHead(), attestation.getRoot()),
                                    any -> new ArrayList<>())
                            .add(said);
                }
            }
        }

        private record Owed(Question question, int replica) {}

        private final RunContext facts;
        private final Violations findings;
        private final Map<Question, Answers> questions = new HashMap<>(); // never iterated
        private final LinkedHashMap<Owed, Violation> owed = new LinkedHashMap<>();
        private final Set<Owed> blamed = new HashSet<>(); // never iterated

        Blame(RunContext facts, Violations findings) {
            this.facts = facts;
            this.findings = findings;
        }

        @Override
public void on(SimEvent event) {
if (event instanceof ReplyReceived received) {
onReplyReceived(received);
} else if (event instanceof Answered answered) {
onAnswered(answered);
} else if (event instanceof Blamed blamedEvent) {
onBlamed(blamedEvent);
} else if (event instanceof RunEnded ended) {
onRunEnded(ended);
}
}

private void onReplyReceived(ReplyReceived event) {
            try {
                Attestation attestation = Attestation.parseFrom(event.reply().getAttestation());
                Question question = new Question(event.node(), event.first());
                Answers answers = questions.computeIfAbsent(
                        question, any -> new Answers(facts.seats().configurationOf(event.node())));
                answers.add(event.replica(), event.reply(), attestation);
                judge(event.atMicros(), question, answers, attestation.getSequence());
            } catch (InvalidProtocolBufferException e) {
                return; // it says nothing
            }
        }

        private void onAnswered(Answered event) {
            Question question = new Question(event.node(), event.first());
            Answers answers = questions.computeIfAbsent(
                    question, any -> new Answers(facts.seats().configurationOf(event.node())));
            answers.isAnswered = true;
            List.copyOf(answers.told.keySet())
                    .forEach(sequence -> judge(event.atMicros(), question, answers, sequence));
        }

        private void judge(long atMicros, Question question, Answers answers, long sequence) {
            Map<Place, List<Said>> told = answers.told.getOrDefault(sequence, Map.of());
            if (!answers.isAnswered || sequence == SignedReplies.NO_BATCH || told.size() < 2) {
                return;
            }
            Configuration newest = facts.chain().newest();
            if (answers.configuration != newest.number()) {
                return; // The client drops the answers of replaced keys, and f may have changed.
            }
            Map<Place, TreeSet<Integer>> signers = new LinkedHashMap<>();
            told.forEach((place, all) -> all.forEach(said -> {
                if (facts.isSaidBy().test(said.replica(), said.reply())) {
                    signers.computeIfAbsent(place, any -> new TreeSet<>()).add(said.replica());
                }
            }));
            List<Place> truths = signers.entrySet().stream()
                    .filter(place -> place.getValue().size() > RunContext.faultyMax(newest.voters()))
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
                String what = "client " + question.node() + " was told of operation "
                        + question.first().number() + " what f+1 replicas contradict, by replica " + faulty
                        + ", and does not blame it";
                owed.putIfAbsent(
                        new Owed(question, faulty), new Violation("I11", atMicros, question.node(), sequence, what));
            }
        }

        private void onBlamed(Blamed event) {
ReplicaFault fault = event.fault();
            if (fault.isProof()) {
                blamed.add(new Owed(new Question(event.node(), fault.operation().orElseThrow()), fault.replica()));
            }
        }

        private void onRunEnded(RunEnded event) {
            owed.forEach((debt, violation) -> {
                if (!blamed.contains(debt)) {
                    findings.add(violation);
                }
            });
        }
    }
}
