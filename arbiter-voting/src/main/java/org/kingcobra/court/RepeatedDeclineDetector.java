package org.kingcobra.court;

import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.court.MemberRecord.Note;
import org.kingcobra.market.MarketService;
import org.kingcobra.market.ServiceRequest;
import org.kingcobra.market.ServiceRequest.RequestState;

/**
 * Adds an advisory note to a seller that repeatedly declines one buyer while it serves others.
 *
 * <p>The note causes no sanction, because that buyer's orders may be junk. The Boyer-Moore majority vote algorithm
 * finds the buyer with the majority of the seller's declines, if there is one, so only one entry per member is stored.
 */
final class RepeatedDeclineDetector {
    private static final int DECLINES = 12;

    private record Declined(ClientId buyer, int lead, boolean hasServedOthers) {}

    private final PriceOutlierDetector notes;
    private final ServiceMap<ClientId, Declined> declined;

    RepeatedDeclineDetector(Definition service, Members members, PriceOutlierDetector notes) {
        this.notes = notes;
        declined = service.map("declined-buyers", ClientId.class, Declined.class);
        service.on(Members.MembershipChanged.class, (change, call) -> declined.remove(change.key()));
        service.on(MarketService.RequestEnded.class, (end, call) -> {
            if (end.request().state() == RequestState.REPLIED) {
                onReply(end.request());
            } else if (end.request().state() == RequestState.DECLINED
                    && members.contains(end.request().provider())) {
                onDecline(end.request(), call);
            }
        });
    }

    private void onReply(ServiceRequest request) {
        declined.remove(request.provider())
                .filter(old -> !old.buyer.equals(request.buyer()))
                .ifPresent(old -> declined.put(
                        request.provider(), new Declined(old.buyer, old.lead, /* hasServedOthers= */ true)));
    }

    private void onDecline(ServiceRequest request, Invocation call) {
        Declined old = declined.remove(request.provider())
                .orElse(new Declined(request.buyer(), 0, /* hasServedOthers= */ false));
        int lead = old.buyer.equals(request.buyer()) ? Math.min(DECLINES, old.lead + 1) : old.lead - 1;
        if (lead == DECLINES && old.hasServedOthers) {
            String observed = CourtReason.ORDERS_DECLINED.with(DECLINES, old.buyer.abbreviated());
            notes.add(
                    request.provider(), new Note(Note.DECLINES, request.terms().type(), call.now(), observed));
        } else if (lead > 0) {
            declined.put(request.provider(), new Declined(old.buyer, lead, old.hasServedOthers));
        }
    }
}
