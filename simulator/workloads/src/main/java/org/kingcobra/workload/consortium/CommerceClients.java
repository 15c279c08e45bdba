package org.kingcobra.workload.consortium;

import static org.kingcobra.sim.check.InvariantId.PARTY_SHARES;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.ChangeSetting;
import org.kingcobra.court.Court;

/** Sends the requests of the ledger, the market and the court, after it has announced each to the oracle. */
record CommerceClients(GroupUnderTest testedGroup, CommerceOracle oracle) {
    /** @param client its first key. Its current one signs */
    <R> Answer<R> send(Identity client, Request<R> request) {
        Identity key = oracle.keyOf(client);
        return NamedRequest.answer(
                request, call(key, NamedRequest.TAG, oracle.announce(NamedRequest.payloadOf(request), request)));
    }

    /** Replicas need not order the envelope of a key without a permit. */
    Reply call(Identity key, int service, ByteString payload) {
        return testedGroup.state().permits(key.id())
                ? testedGroup.call(key, new RequestedOperation(service, payload))
                : Reply.refused(CoreStatus.CLIENT_NOT_PERMITTED);
    }

    Reply govern(Request<?> request) {
        return govern(request, request);
    }

    /** @param meaning the form in which the oracle follows the request */
    Reply govern(Request<?> request, Object meaning) {
        return testedGroup.govern(AuthorityCommands.request(oracle.announce(NamedRequest.payloadOf(request), meaning)));
    }

    /** The parties change a setting of the court. */
    void setCourtRule(String name, long value) {
        ChangeSetting change = new ChangeSetting(name, Long.toString(value));
        testedGroup.govern(AuthorityCommands.request(oracle.announce(change.requestTo(Court.NAME), change)));
    }

    /** As {@link #send}, for honest business that nothing may stop. */
    <R> R demand(Identity key, Request<R> request) {
        Answer<R> answer = send(key, request);
        InvariantViolationException.unless(
                answer.isDone(), PARTY_SHARES, "an honest party gets %s for %s", answer.status(), request);
        return answer.orThrow();
    }
}
