package org.kingcobra.workload.consortium;

import static java.util.Objects.requireNonNull;

import java.util.Iterator;
import java.util.SortedMap;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.RequestedOperation;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.membership.AuthorityCommands;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.internal.check.ExecutorOutput;

/** A group as its clients use it: the simulated replicas of a consortium, or a {@link SingleExecutorGroup}. */
interface GroupUnderTest {
    /** The state after the newest batch. The caller must not change it. */
    BatchExecutor state();

    /** The present key of each party. */
    SortedMap<String, Identity> partyKeys();

    Identity newKey();

    /** Orders one operation in a batch of its own. */
    Reply call(Identity key, RequestedOperation operation);

    /** Advances running time in one step. */
    void advance(long micros);

    default Digest groupId() {
        return state().configurations().groupId();
    }

    default <R> R read(Query<R> query) {
        return ExecutorOutput.read(state(), query).orThrow();
    }

    default Reply callAs(String party, AuthorityCommands.Command command) {
        return call(
                requireNonNull(partyKeys().get(party)),
                new RequestedOperation(
                        AuthorityCommands.TAG,
                        command.in(state().configurations().newest().number())));
    }

    /** Permits a client with its consent. */
    default Reply permit(String party, Identity client) {
        Digest consent = AuthorityCommands.consentTo(
                groupId(), requireNonNull(partyKeys().get(party)).id());
        return callAs(party, AuthorityCommands.permit(client.id(), client.sign(consent)));
    }

    /** The parties approve a command in turn until it runs. Returns the last reply. */
    default Reply govern(AuthorityCommands.Command command) {
        Iterator<String> parties = partyKeys().keySet().iterator();
        Reply reply = callAs(parties.next(), command);
        while (reply.proposal().isPresent() && parties.hasNext()) {
            reply = callAs(parties.next(), command.approving(reply.proposal().getAsLong()));
        }
        return reply;
    }
}
