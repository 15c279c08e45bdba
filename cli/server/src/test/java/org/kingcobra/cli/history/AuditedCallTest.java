package org.kingcobra.cli.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.idempotency.IdempotencyService.ExecuteOnce;
import org.kingcobra.bft.idempotency.IdempotencyService.Outcome;
import org.kingcobra.bft.internal.archive.history.HistoryReplay;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.util.wire.CoreCommandProto;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.OperationId;
import org.kingcobra.bft.schema.RecordCodec;

class AuditedCallTest {
    private static final RequestedOperation GRANT =
            new RequestedOperation(NamedRequest.TAG, new NamedRequest("Grant", ByteString.EMPTY).encode());

    private static HistoryReplay.Call call(String caller, RequestedOperation request, Reply reply) {
        ClientId key = Identities.wellKnown(caller).id();
        return new HistoryReplay.Call(
                new OperationId(key, 0, 1), Requester.of(key, Optional.empty()), 0, request, reply);
    }

    @Test
    void aRequestIdWithinAnApprovalHidesNoCommand() {
        ByteString once = NamedRequest.payloadOf(new ExecuteOnce("id", GRANT.service(), GRANT.payload()));
        RequestedOperation approval = new RequestedOperation(
                CoreRequests.TAG,
                CoreCommandProto.newBuilder()
                        .setAuthority(AuthorityCommandProto.newBuilder()
                                .setProposal(7)
                                .setRequest(once))
                        .build()
                        .toByteString());
        Reply outcome = Reply.done(RecordCodec.of(Outcome.class).encode(new Outcome(Reply.DONE, true, 5, 0)));
        List<AuditedCall> calls =
                AuditedCall.of(5, List.of(call("acme", approval, outcome), call("bank", approval, outcome)));
        assertEquals(GRANT, calls.get(0).request());
        assertEquals(Reply.DONE, calls.get(0).reply());
        assertEquals(7, calls.get(0).proposal());
        assertEquals(
                List.of(false, true), calls.stream().map(AuditedCall::isRepeat).toList());
    }

    @Test
    void aRefusalThatEchoesItsCallerStaysInOneLine() {
        AuditedCall refused = AuditedCall.of(
                        5, List.of(call("acme", GRANT, Reply.refused(CoreStatus.REFUSED, "x\nVALID"))))
                .get(0);
        String text = new CallDecoder(List.of()).show(refused).text();
        assertTrue(text.contains("VALID") && !text.contains("\n"), text);
    }
}
