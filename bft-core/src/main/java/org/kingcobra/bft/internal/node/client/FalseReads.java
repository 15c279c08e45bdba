package org.kingcobra.bft.internal.node.client;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.request.UserRequest;
import org.kingcobra.bft.model.ClientId;

/**
 * A client's reaction to a replica that f+1 others have outvoted in an unordered read.
 *
 * <p>That answer is unsigned, and proves nothing. So the client orders the same query as a <i>challenge</i>, and checks
 * every replica's signed answer. A replica that repeats its false result convicts itself. One that does not is still
 * reported to the group, as testimony.
 */
final class FalseReads {
    /** A replica is challenged at most this often, so that its false reads cost the group little. */
    static final long AGAIN_MICROS = 20_000_000;

    private final Consumer<RequestedOperation> submit;
    private final Map<ClientId, Long> challengedMicros = new TreeMap<>();
    private final List<RequestedOperation> unsent = new ArrayList<>();

    /** @param submit queues an operation whose result nobody awaits */
    FalseReads(Consumer<RequestedOperation> submit) {
        this.submit = submit;
    }

    void onOutvoted(ClientId replica, RequestedOperation query, long nowMicros) {
        challengedMicros.values().removeIf(micros -> nowMicros - micros >= AGAIN_MICROS);
        if (challengedMicros.putIfAbsent(replica, nowMicros) == null) {
            RequestedOperation challenge = UserRequest.ordered(query.service(), query.payload());
            unsent.add(challenge);
            submit.accept(challenge);
            submit.accept(new RequestedOperation(CoreRequests.TAG, CoreRequests.reportFalseRead(replica)));
        }
    }

    /** Whether an envelope with these operations holds a challenge, and so needs the answers of all replicas. */
    boolean takeChallenge(List<RequestedOperation> operations) {
        return unsent.removeAll(operations);
    }
}
