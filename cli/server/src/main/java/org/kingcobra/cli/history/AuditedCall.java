package org.kingcobra.cli.history;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.idempotency.IdempotencyService.ExecuteOnce;
import org.kingcobra.bft.idempotency.IdempotencyService.Outcome;
import org.kingcobra.bft.internal.archive.history.HistoryReplay;
import org.kingcobra.bft.internal.request.CoreRequests;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.util.wire.CoreCommandProto;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.verify.Proven;
import org.kingcobra.cli.group.OrderedRequest;

/**
 * One executed request, without the request id, ordered read or approval around it.
 *
 * @param isRepeat whether the reply is the remembered one of its request id or proposal
 * @param proposal the number of the proposal that it approves; 0 for none
 */
public record AuditedCall(
        long batch,
        HistoryReplay.Call signed,
        Kind kind,
        RequestedOperation request,
        Reply reply,
        Optional<String> requestId,
        boolean isRepeat,
        long proposal) {
    public enum Kind {
        COMMAND,
        QUERY,
        /** A change of the group, or a proposal or approval of a governed command. */
        AUTHORITY,
        /** A command that keeps the group running, such as a clock reading. */
        CORE
    }

    /** The calls of one batch. */
    static List<AuditedCall> of(long batch, List<HistoryReplay.Call> calls) {
        Set<List<Object>> finalIds = new HashSet<>();
        List<AuditedCall> all = new ArrayList<>();
        for (HistoryReplay.Call call : calls) {
            AuditedCall outer = new AuditedCall(
                            batch, call, Kind.COMMAND, call.request(), call.reply(), Optional.empty(), false, 0)
                    .unwrapped();
            ClientId owner = outer.kind() == Kind.AUTHORITY
                    ? ClientId.AUTHORITY
                    : call.caller().client();
            Optional<ExecuteOnce> once = outer.request().service() == NamedRequest.TAG
                    ? NamedRequest.decode(outer.request().payload(), ExecuteOnce.class)
                    : Optional.empty();
            Optional<Outcome> outcome = once.filter(_ -> call.reply().isDone())
                    .flatMap(_ ->
                            RecordCodec.of(Outcome.class).tryDecode(call.reply().result()));
            boolean isRepeat = outcome.isPresent()
                    && outcome.get().isFinal()
                    && (outcome.get().sequence() != batch
                            || !finalIds.add(List.of(owner, once.orElseThrow().id())));
            RequestedOperation request = once.map(inner -> new RequestedOperation(inner.service(), inner.payload()))
                    .orElse(outer.request());
            Reply reply = outcome.map(Outcome::reply).orElse(call.reply());
            all.add(new AuditedCall(
                    batch,
                    call,
                    reply.is(CoreStatus.APPROVAL_RECORDED) ? Kind.AUTHORITY : outer.kind(),
                    request,
                    reply,
                    once.map(ExecuteOnce::id).or(outer::requestId),
                    isRepeat || (reply.isDone() && !reply.effective()),
                    outer.proposal()));
        }
        return all;
    }

    static AuditedCall ofReceipt(Proven.Answered call) {
        RequestedOperation request = new RequestedOperation(call.service(), call.payload());
        return new AuditedCall(
                        call.sequence(),
                        new HistoryReplay.Call(
                                call.operation(),
                                Requester.of(call.operation().client(), call.party()),
                                call.agreedTimeMicros(),
                                request,
                                call.reply()),
                        call.isQuery() ? Kind.QUERY : Kind.COMMAND,
                        request,
                        call.reply(),
                        call.underId().map(Proven.UnderId::id),
                        call.underId()
                                .filter(id -> id.firstSequence() != call.sequence())
                                .isPresent(),
                        0)
                .unwrapped();
    }

    private AuditedCall unwrapped() {
        CoreCommandProto core = core();
        RequestedOperation inner = OrderedRequest.inner(request);
        Kind ofRequest = inner.service() == CoreRequests.TAG ? Kind.CORE : core.hasRead() ? Kind.QUERY : kind;
        Kind other = core.hasAuthority() ? Kind.AUTHORITY : ofRequest;
        Optional<String> id = Optional.of(core.getAuthority().getId())
                .filter(ExecuteOnce::isId)
                .or(this::requestId);
        long approved = core.getAuthority().getProposal();
        return new AuditedCall(batch, signed, other, inner, reply, id, isRepeat, approved);
    }

    /** The request as a command of the core; one without a case for any other request. */
    CoreCommandProto core() {
        return OrderedRequest.coreOf(request);
    }

    public Instant time() {
        return instant(signed.agreedTimeMicros());
    }

    public static Instant instant(long epochMicros) {
        return Instant.EPOCH.plus(epochMicros, ChronoUnit.MICROS);
    }

    /** The key that has signed the call. */
    public ClientId key() {
        return signed.operation().client();
    }

    /** The id of the key's client. */
    public String caller() {
        return signed.caller().client().toHex();
    }
}
