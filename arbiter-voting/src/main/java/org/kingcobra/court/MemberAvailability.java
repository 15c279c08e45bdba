package org.kingcobra.court;

import java.time.temporal.ChronoUnit;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.kingcobra.advice.Qos;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.market.ServiceRequest.RequestTerms;

/**
 * Tracks each member's quality of service, which is a moving average of how quickly and reliably it answers requests.
 */
final class MemberAvailability {
    /**
     * @param isDeclining whether it has declined a request since its last reply
     */
    private record Activity(int qosMillionths, boolean isDeclining) {
        static final Activity NEW = new Activity(Qos.INITIAL_MILLIONTHS, /* isDeclining= */ false);
    }

    private final Members members;
    private final ServiceMap<ClientId, Activity> activities;

    MemberAvailability(Definition service, Members members) {
        this.members = members;
        activities = service.map("activities", ClientId.class, Activity.class);
        service.on(Members.MembershipChanged.class, (change, call) -> activities.remove(change.key()));
    }

    void replied(RequestTerms terms, Invocation call) {
        long latencyMillis =
                call.runningTime().minus(terms.startMicros(), ChronoUnit.MICROS).toMillis();
        long frameMillis = Math.max(1, TimeUnit.MICROSECONDS.toMillis(terms.timeFrameMicros()));
        update(
                terms.provider(),
                old -> new Activity(
                        Qos.afterReply(old.qosMillionths, latencyMillis, frameMillis), /* isDeclining= */ false));
    }

    /** A request has expired, or a dispute is lost. */
    void failed(ClientId seller) {
        update(seller, old -> new Activity(Qos.afterFailure(old.qosMillionths), old.isDeclining));
    }

    /** Junk orders cost their buyer nothing, so a decline leaves the QoS as it is. */
    void declined(ClientId seller) {
        update(seller, old -> new Activity(old.qosMillionths, /* isDeclining= */ true));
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
}
