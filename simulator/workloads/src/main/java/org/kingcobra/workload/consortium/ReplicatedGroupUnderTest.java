package org.kingcobra.workload.consortium;

import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.Identity;

/** The replicas of a consortium. A recovery replaces the group. */
record ReplicatedGroupUnderTest(Supplier<GroupDriver> group, PartyTraffic business) implements GroupUnderTest {
    @Override
    public GroupState state() {
        return group.get().oracle.reference().state();
    }

    @Override
    public SortedMap<String, Identity> partyKeys() {
        return business.partyKeys;
    }

    @Override
    public Identity newKey() {
        return group.get().keys.identity("trader");
    }

    @Override
    public Reply call(Identity key, RequestedOperation operation) {
        return group.get().call(key, operation);
    }

    @Override
    public void send(Identity key, List<RequestedOperation> operations) {
        group.get().callAll(key, operations).forEach(Reply::orThrow);
    }

    @Override
    public void advance(long micros) {
        long outageMicros = state().outageMicros();
        group.get().advanceClocks(micros, /* periodMicros= */ 0);
        if (state().outageMicros() > outageMicros) {
            // A hostile replica's earlier reading was far ahead and had a period. This step has replaced it.
            group.get().advanceClocks(micros, /* periodMicros= */ 0);
        }
    }
}
