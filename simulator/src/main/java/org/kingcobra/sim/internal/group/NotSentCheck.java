package org.kingcobra.sim.internal.group;

import com.google.common.collect.Sets;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.OperationId;

/**
 * Checks {@code correct-replies} for withdrawn calls: a command that was reported as not sent never runs. A faulty
 * replica can have any signed envelope executed, so no envelope may hold that command, before or after the report.
 * Equal commands are told apart by object identity.
 */
final class NotSentCheck {
    private final IdentityHashMap<RequestedOperation, OperationId> signed = new IdentityHashMap<>(); // never iterated
    private final Set<OperationId> late = new HashSet<>(); // never iterated
    private final Set<RequestedOperation> reported = Sets.newIdentityHashSet(); // never iterated
    private final Runnable violation;

    NotSentCheck(Runnable violation) {
        this.violation = violation;
    }

    void signed(Envelope envelope, List<RequestedOperation> operations) {
        for (int i = 0; i < operations.size(); i++) {
            signed.put(operations.get(i), envelope.operationId(i));
        }
        if (operations.stream().anyMatch(reported::contains)) {
            violation.run();
        }
    }

    /** The group has refused the command as late, so its envelope can no longer run it. */
    void refusedAsLate(OperationId operation) {
        late.add(operation);
    }

    void reportedNotSent(RequestedOperation operation) {
        reported.add(operation);
        if (signed.containsKey(operation) && !late.contains(signed.get(operation))) {
            violation.run();
        }
    }
}
