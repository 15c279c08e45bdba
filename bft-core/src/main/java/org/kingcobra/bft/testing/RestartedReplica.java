package org.kingcobra.bft.testing;

import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.DecidedBatch;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.ClientId;

/** An executor that was restored from a snapshot of a harness. It repeats each later batch and read, and must get the same results. */
record RestartedReplica(BatchExecutor original, BatchExecutor restored) {
    void repeat(DecidedBatch batch) {
        restored.apply(batch);
        require(restored.state().chainHead().equals(original.state().chainHead()), "has a different answer or event");
        require(restored.state().stateRoots().equals(original.state().stateRoots()), "has another state");
    }

    void repeat(ClientId reader, RequestedOperation query, Reply expected) {
        require(
                restored.state().read(reader, query.service(), query.payload()).equals(expected),
                "has a different answer to this query");
    }

    private static void require(boolean agrees, String difference) {
        if (!agrees) {
            throw new AssertionError(
                    "the restarted replica " + difference + ": keep all state of a service in its maps and cells");
        }
    }
}
