package org.kingcobra.bft.internal.runtime;

import com.google.common.util.concurrent.MoreExecutors;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.kingcobra.bft.Client.Subscription;
import org.kingcobra.bft.Client.TopicEvent;
import org.kingcobra.bft.GapListener;
import org.kingcobra.bft.internal.client.EventSequencer;
import org.kingcobra.bft.internal.client.ReplyCollector;
import org.kingcobra.bft.internal.execution.SignedReplies.Verified;
import org.kingcobra.bft.internal.wire.SignedReply;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;

/** Runs an {@link EventSequencer} in a mailbox, and connects it to a group's links, timers and memory budget. */
final class TopicSubscription implements Subscription {
    private final String topic;
    private final EventBudget.Account account;
    private final GroupAccess group;
    private final FaultLog faults;
    private final Consumer<ReplyCollector.Dispute> accuser;
    private final Executor mailbox;
    private final ClientId reader;
    private final Sink sink = new Sink();
    private final EventSequencer sequencer;
    private volatile boolean isEstablished;

    TopicSubscription(
            ClientId reader,
            String topic,
            Consumer<TopicEvent> listener,
            GroupAccess group,
            FaultLog faults,
            Consumer<ReplyCollector.Dispute> accuser) {
        this.reader = reader;
        this.accuser = accuser;
        this.topic = topic;
        this.group = group;
        this.faults = faults;
        this.mailbox = MoreExecutors.newSequentialExecutor(group.workers());
        this.sequencer = new EventSequencer(group.genesis().groupId(), topic, new Io());
        this.account =
                group.eventBudget().open(group.genesis().groupId(), topic, GapListener.of(listener), group.listeners());
        try {
            group.subscribe(topic, sink);
        } catch (IllegalArgumentException | IllegalStateException e) {
            account.close();
            throw e;
        }
    }

    /** The subscriber expects every event from now on, so a new link can mean a gap. */
    void established() {
        isEstablished = true;
    }

    private final class Sink implements GroupAccess.EventSink {
        @Override
        public ClientId reader() {
            return reader;
        }

        @Override
        public void receive(int replica, SignedReply reply) {
            mailbox.execute(() -> sequencer.receive(replica, reply));
        }

        @Override
        public void linked(int replica) {
            if (isEstablished) {
                mailbox.execute(() -> sequencer.linked(replica));
            }
        }

        @Override
        public void afterReplies(Runnable task) {
            mailbox.execute(task);
        }
    }

    private final class Io implements EventSequencer.SubscriberIo {
        @Override
        public Configuration configuration() {
            return group.configurations().newest();
        }

        @Override
        public Optional<Digest> historyId() {
            return group.historyId();
        }

        @Override
        public Decoded<Verified> verify(SignedReply reply) {
            return faults.verify(reply);
        }

        @Override
        public void hold(int pool, long bytes) {
            account.hold(pool, bytes);
        }

        @Override
        public boolean holdsTooMuch(int pool, int replicas) {
            return account.holdsTooMuch(pool, replicas);
        }

        @Override
        public void after(long delayMicros, Runnable task) {
            group.later(() -> mailbox.execute(task), TimeUnit.MICROSECONDS.toNanos(delayMicros));
        }

        @Override
        public void deliver(TopicEvent event) {
            account.deliver(event);
        }

        @Override
        public void deliverGap(OptionalLong missed) {
            account.deliverGap(missed);
        }

        @Override
        public void suspect(int replica, SignedReply reply) {
            faults.judge(replica, reply);
        }

        @Override
        public void compare(ReplyCollector copies) {
            copies.disputes().forEach(accuser);
            copies.contradictions().forEach(found -> faults.add(found.fault()));
        }
    }

    @Override
    public void close() {
        account.close();
        group.unsubscribe(topic, sink);
    }
}
