package org.kingcobra.sim.internal.group;

import static org.kingcobra.sim.check.InvariantId.EVENTS_IN_ORDER;

import com.google.common.collect.Multimap;
import com.google.common.collect.TreeMultimap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.kingcobra.bft.Client.EventGap;
import org.kingcobra.bft.Client.TopicEvent;
import org.kingcobra.bft.internal.client.ClientCore;
import org.kingcobra.bft.internal.client.EventSequencer;
import org.kingcobra.bft.internal.client.ReplyCollector;
import org.kingcobra.bft.internal.execution.SignedReplies.Verified;
import org.kingcobra.bft.internal.wire.PublishedEvent;
import org.kingcobra.bft.internal.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.check.SimEvent.Blamed;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.sim.report.Mark;
import org.kingcobra.sim.workload.Actor;

/**
 * A simulated client's subscription to one topic. It runs the {@link EventSequencer}, and checks {@code events-in-order} against
 * the copies that honest replicas have sent.
 *
 * <p>Independent losses seldom take enough copies of one event to cause a gap. So once the network has lost a message, some events
 * lose most of their copies, as under the replicas' rate limit, and some subscriptions have little memory.
 */
final class SimSubscription implements EventSequencer.SubscriberIo {
    private static final int POOL_BYTES = 1 << 20;

    /** Room for one or two copies. */
    private static final int SMALL_POOL_BYTES = 4 << 10;

    private static final int ONE_IN_DROPPED = 5;

    /** A wait of a second for an earlier gap may be running when the wait for this one is due. */
    private static final long SETTLED_WITHIN_MICROS = 2_000_001;

    private final SimGroup group;
    private final SimClient client;
    private final ClientCore.ClientIo<?> io;
    private final Actor actor;
    private final String topic;
    private final EventSequencer sequencer;
    private final RandomStream random;
    private final int poolBytes;
    private final int droppedRemainder;
    private final long firstConfiguration;
    private final Map<Integer, Long> heldBytes = new TreeMap<>();
    private final Map<Long, PublishedEvent> published = new TreeMap<>();
    private final Multimap<Long, Integer> honestSenders = TreeMultimap.create();

    /** The last number that was delivered or reported as missed; 0 before the first event. */
    private long settled;

    private boolean hasLackedRoom;
    private boolean isClosed;

    SimSubscription(SimGroup group, SimClient client, ClientCore.ClientIo<?> io, Actor actor, String topic) {
        this.group = group;
        this.client = client;
        this.io = io;
        this.actor = actor;
        this.topic = topic;
        this.sequencer = new EventSequencer(io.genesis().groupId(), topic, this);
        this.random = group.random("subscription of " + client.node() + " to " + topic);
        this.poolBytes = group.network().lost() > 0 && random.below(4) == 0 ? SMALL_POOL_BYTES : POOL_BYTES;
        this.droppedRemainder = random.below(ONE_IN_DROPPED);
        this.firstConfiguration = io.configuration().number();
    }

    void receive(int from, SignedReply reply, PublishedEvent event) {
        long number = event.getNumber();
        if (group.network().lost() > 0 && number % ONE_IN_DROPPED == droppedRemainder && random.below(3) > 0) {
            return;
        }
        if (!group.isByzantine(from) && honestSenders.put(number, from)) {
            published.put(number, event);
            if (countedCopies(number) == configuration().size().responsive()) {
                after(
                        SETTLED_WITHIN_MICROS,
                        () -> require(
                                settled >= number || countedCopies(number) == 0, "still waits for event " + number));
            }
        }
        sequencer.receive(from, reply);
    }

    /** The honest copies that the sequencer must have. It may drop copies for lack of room, or when the voters change. */
    private int countedCopies(long number) {
        return hasLackedRoom || configuration().number() != firstConfiguration
                ? 0
                : honestSenders.get(number).size();
    }

    void linked(int replica) {
        sequencer.linked(replica);
    }

    void close() {
        isClosed = true;
    }

    private void require(boolean holds, String fault) {
        if (!holds) {
            group.violate(EVENTS_IN_ORDER, client.node(), "its subscription to " + topic + " " + fault);
        }
    }

    @Override
    public void deliver(TopicEvent event) {
        PublishedEvent truth = published.getOrDefault(event.number(), PublishedEvent.getDefaultInstance());
        require(
                truth.getNumber() == event.number() && truth.getPayload().equals(event.payload()),
                "delivers an event " + event.number() + " that no honest replica has sent");
        require(
                (settled == 0 || truth.getFirst()) ? event.number() > settled : event.number() == settled + 1,
                "delivers event " + event.number() + ", but its events and gaps so far end at " + settled);
        settled = event.number();
        group.reach(Mark.EVENT_DELIVERED);
        actor.heard(event);
        client.start();
    }

    @Override
    public void deliverGap(OptionalLong missed) {
        long last = settled + missed.orElse(0);
        require(
                last == settled || published.keySet().stream().anyMatch(number -> number >= last),
                "skips events that no honest replica has reached");
        require(
                published.keySet().stream()
                        .filter(number -> number > settled && number <= last)
                        .allMatch(number ->
                                countedCopies(number) < configuration().size().oneCorrect()),
                "skips an event that f+1 honest replicas have sent");
        settled = last;
        group.reach(Mark.EVENT_GAP_REPORTED);
        actor.missed(new EventGap(topic, missed));
        client.start();
    }

    @Override
    public void suspect(int replica, SignedReply reply) {
        require(
                group.isByzantine(replica) || group.deployment().reconfigures(),
                "suspects the honest replica " + replica);
    }

    @Override
    public void compare(ReplyCollector copies) {
        copies.contradictions()
                .forEach(found -> group.publish(new Blamed(group.nowMicros(), client.node(), found.fault())));
    }

    @Override
    public Configuration configuration() {
        return io.configuration();
    }

    @Override
    public Optional<Digest> historyId() {
        return io.historyId();
    }

    @Override
    public Decoded<Verified> verify(SignedReply reply) {
        return io.verify(reply);
    }

    @Override
    public void hold(int pool, long bytes) {
        heldBytes.put(pool, bytes);
        hasLackedRoom |= bytes > poolBytes;
    }

    @Override
    public boolean holdsTooMuch(int pool, int replicas) {
        return heldBytes.getOrDefault(pool, 0L) > poolBytes;
    }

    @Override
    public void after(long delayMicros, Runnable task) {
        group.after(delayMicros, () -> {
            if (!isClosed) {
                task.run();
            }
        });
    }
}
