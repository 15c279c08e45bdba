package org.kingcobra.sim.service;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.Function;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.model.ClientId;

/** One step of a command sequence. A service never sees a vote or a partition, but only these effects of them. */
sealed interface SequenceStep {
    /**
     * A client sends a command or a query.
     *
     * @param id identifies the step while others are deleted
     * @param client its number, {@link #OPERATOR}, {@link #OUTSIDER}, a lower number for a key of simulated participants, or
     *     a number from {@link #ofParty}
     * @param references the parts of the request that earlier answers supply, by their {@link ValuePart#path}
     */
    record Send(int id, int client, Object request, Map<String, Reference> references) implements SequenceStep {
        /** The id of a participant's command, which is no step of its own. */
        static final int NO_ID = Integer.MIN_VALUE;

        static final int OPERATOR = -1;
        /** A key that the test does not know. Only a group without parties serves it. */
        static final int OUTSIDER = -2;

        /** The sender's number of the party at this position. Only the set-up signs with a party's own key. */
        static int ofParty(int party) {
            return Integer.MIN_VALUE + party;
        }

        /** The position of the party that has this sender's number; empty for all other senders. */
        static OptionalInt partyOf(int sender) {
            return sender < ofParty(Authority.KEYS_MAX)
                    ? OptionalInt.of(sender - Integer.MIN_VALUE)
                    : OptionalInt.empty();
        }

        /** Whether the operator or a party sends it. Their queries are ordered like commands. */
        boolean isScripted() {
            return client == OPERATOR || partyOf(client).isPresent();
        }

        /** The sender's number of a key. */
        static int numberOf(ClientId key, List<ClientId> clients, List<ClientId> participants) {
            if (key.equals(ServiceWorkload.OPERATOR.id())) {
                return OPERATOR;
            }
            return clients.contains(key) ? clients.indexOf(key) : OUTSIDER - 1 - participants.indexOf(key);
        }

        /** The position among the participants' keys of a sender whose number is below {@link #OUTSIDER}. */
        static int participantOf(int sender) {
            return OUTSIDER - 1 - sender;
        }

        Send from(int other) {
            return new Send(id, other, request, references);
        }

        /** Replaces a part of the request, unless a constructor rejects that. The part then follows no answer. */
        Send replacing(String path, Object value) {
            Map<String, Reference> others = new TreeMap<>(references);
            others.keySet().removeIf(each -> each.startsWith(path) || path.startsWith(each));
            return ValuePart.ofRequest(request)
                    .find(path)
                    .flatMap(part -> part.replacedBy(value))
                    .map(changed -> new Send(id, client, changed, others))
                    .orElse(this);
        }

        /** Fills in the ids of a run. If the step that generated an id is gone, the request keeps the old value. */
        Send resolve(Function<Reference, Optional<ValuePart>> answers) {
            Send resolved = this;
            Map<String, Reference> kept = new TreeMap<>();
            for (Map.Entry<String, Reference> entry : references.entrySet()) {
                Optional<ValuePart> source = answers.apply(entry.getValue());
                if (source.isPresent()) {
                    resolved = resolved.replacing(entry.getKey(), source.get().value());
                    kept.put(entry.getKey(), entry.getValue());
                }
            }
            return new Send(id, client, resolved.request(), kept);
        }

        List<ValuePart> parts() {
            return ValuePart.ofRequest(request).flatten();
        }

        String clientName(List<String> participants) {
            return nameOf(client, participants);
        }

        /** The name from which a {@code ServiceHarness} derives the sender's key. */
        static String nameOf(int client, List<String> participants) {
            if (partyOf(client).isPresent()) {
                return "party " + partyOf(client).getAsInt();
            } else if (client < OUTSIDER) {
                return participants.get(participantOf(client));
            }
            return client == OPERATOR ? "operator" : client == OUTSIDER ? "outsider" : "client " + client;
        }
    }

    /** A part of the answer to the {@link Send} with this id. */
    record Reference(int step, String path) {}

    /**
     * Simulated participants take a turn. Their commands follow from the seed and the state, so the step keeps its meaning
     * when others are deleted.
     *
     * @param participants their position in the test
     */
    record Act(int participants, long seed) implements SequenceStep {}

    /**
     * Agreed time jumps forward. The time is absolute, so deleting one jump does not move the next.
     *
     * @param isOutage whether running time stands still meanwhile. As in a real group, a short jump is never an outage
     */
    record Advance(long epochMicros, boolean isOutage) implements SequenceStep {
        /** The group runs until this time. */
        Advance(long epochMicros) {
            this(epochMicros, /* isOutage= */ false);
        }
    }

    /** The steps without a parameter. */
    enum Lifecycle implements SequenceStep {
        /** The replica restarts from a snapshot. */
        RESTART,
        /** The replica restarts with the new release, whose versions become active. */
        UPGRADE
    }
}
