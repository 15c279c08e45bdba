package org.kingcobra.court;

import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.kingcobra.advice.Qos;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.request.ServiceRequest.RequestTerms;

/** The quality of service of each member, and how far it has served its requests. */
final class Availabilities {
    /**
     * @param newestRequested the {@link RequestTerms#number} of the last request to the member
     * @param newestAnswered the highest such number among its replies
     * @param isDeclining whether it has declined a request since its last reply
     */
    private record Activity(int qosMillionths, long newestRequested, long newestAnswered, boolean isDeclining) {
        static final Activity NEW = new Activity(Qos.INITIAL_MILLIONTHS, 0, 0, /* isDeclining= */ false);
    }

    private final Members members;
    private final ServiceMap<ClientId, Activity> activities;

    Availabilities(Definition service, Members members) {
        this.members = members;
        activities = service.map("activities", ClientId.class, Activity.class);
        service.on(Members.MembershipChanged.class, (change, call) -> activities.remove(change.key()));
    }

    void requested(RequestTerms terms) {
        update(
                terms.provider(),
                old -> new Activity(old.qosMillionths, terms.number(), old.newestAnswered, old.isDeclining));
    }

    void replied(RequestTerms terms, Invocation call) {
        long latencyMillis = TimeUnit.MICROSECONDS.toMillis(call.nowMicros() - terms.publishedAtMicros());
        long frameMillis =
                Math.max(1, TimeUnit.MICROSECONDS.toMillis(terms.deadlineMicros() - terms.publishedAtMicros()));
        update(
                terms.provider(),
                old -> new Activity(
                        Qos.afterReply(old.qosMillionths, latencyMillis, frameMillis),
                        old.newestRequested,
                        Math.max(old.newestAnswered, terms.number()),
                        /* isDeclining= */ false));
    }

    /** A request has expired, or a dispute is lost. */
    void failed(ClientId seller) {
        update(
                seller,
                old -> new Activity(
                        Qos.afterFailure(old.qosMillionths), old.newestRequested, old.newestAnswered, old.isDeclining));
    }

    /** Junk orders cost their buyer nothing, so a decline leaves the QoS as it is. */
    void declined(ClientId seller) {
        update(
                seller,
                old -> new Activity(
                        old.qosMillionths, old.newestRequested, old.newestAnswered, /* isDeclining= */ true));
    }

    private void update(ClientId seller, UnaryOperator<Activity> change) {
        if (members.contains(seller)) {
            activities.update(seller, Activity.NEW, change);
        }
    }

    int qosMillionths(ClientId key) {
        return activities.getOrDefault(key, Activity.NEW).qosMillionths;
    }

    /** A broken seller declines at once and has no open requests. With its whole QoS it would get every order. */
    int routingWeight(ClientId seller) {
        Activity activity = activities.getOrDefault(seller, Activity.NEW);
        return activity.isDeclining ? activity.qosMillionths / 2 : activity.qosMillionths;
    }

    long newestRequested(ClientId seller) {
        return activities.getOrDefault(seller, Activity.NEW).newestRequested;
    }

    /** Whether the seller has replied to a later request than this one. It was then running, and could reach the group. */
    boolean hasAnsweredAfter(ClientId seller, long requestNumber) {
        return activities.getOrDefault(seller, Activity.NEW).newestAnswered > requestNumber;
    }
}
