package org.kingcobra.sim.service;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** One step of a command sequence. A service never sees a vote or a partition, but only these effects of them. */
sealed interface SequenceStep {
    /**
     * A client sends a command or a query.
     *
     * @param id identifies the step while others are deleted
     * @param client its number, {@link #OPERATOR} or {@link #OUTSIDER}
     * @param references the parts of the request that earlier answers supply, by their {@link ValuePart#path}
     */
    record Send(int id, int client, Object request, Map<String, Reference> references) implements SequenceStep {
        static final int OPERATOR = -1;
        /** A key that the test does not know. Only a group without parties serves it. */
        static final int OUTSIDER = -2;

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

        List<ValuePart> parts() {
            return ValuePart.ofRequest(request).flatten();
        }

        String clientName() {
            return client == OPERATOR ? "operator" : client == OUTSIDER ? "outsider" : "client " + client;
        }
    }

    /** A part of the answer to the {@link Send} with this id. */
    record Reference(int step, String path) {}

    /** Agreed time jumps forward. The time is absolute, so deleting one jump does not move the next. */
    record Advance(long epochMicros) implements SequenceStep {}

    /** The steps without a parameter. */
    enum Lifecycle implements SequenceStep {
        /** The replica restarts from a snapshot. */
        RESTART,
        /** The replica restarts with the new release, whose versions become active. */
        UPGRADE
    }
}
