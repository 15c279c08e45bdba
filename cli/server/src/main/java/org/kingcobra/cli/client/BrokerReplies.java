package org.kingcobra.cli.client;

import static java.util.Objects.requireNonNull;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Consumer;
import org.apache.qpid.jms.JmsDestination;
import org.apache.qpid.jms.JmsOperationTimedOutException;
import org.apache.qpid.jms.JmsTemporaryQueue;
import org.apache.qpid.jms.JmsTemporaryTopic;
import org.kingcobra.bft.internal.text.SafeText;

/** Sends the replies of one session, so that a caller who does not read them cannot stop the others. */
final class BrokerReplies {
    /** How long an address is skipped after it has not taken a reply in time. */
    private static final Duration SKIP_PERIOD = Duration.ofSeconds(30);

    /** The most reply addresses whose producers stay open. */
    static final int PRODUCERS_MAX = 16;

    private final Session session;
    private final MessageProducer shared;
    private final String sharedName;
    private final Consumer<String> log;

    /** Each entry has cost a timeout, so there are only a few. */
    private final Cache<Destination, Boolean> full =
            CacheBuilder.newBuilder().expireAfterWrite(SKIP_PERIOD).build();

    /** Opening and closing a producer takes two round trips to the broker. The least recently used one is first. */
    private final SequencedMap<Destination, MessageProducer> producers = new LinkedHashMap<>();

    /** @param sharedName the queue for replies that have no other address */
    BrokerReplies(Session session, String sharedName, Consumer<String> log) throws JMSException {
        this.session = session;
        this.shared = session.createProducer(session.createQueue(sharedName));
        this.sharedName = sharedName;
        this.log = log;
    }

    /** Sends to the request's reply address, or else to the shared queue. If that is full, the reply is dropped. */
    void send(Message request, String text) throws JMSException {
        Message reply = session.createTextMessage(text);
        String given = request.getJMSCorrelationID();
        reply.setJMSCorrelationID(given == null ? request.getJMSMessageID() : given);
        Destination sender = request.getJMSReplyTo();
        if (sender == null || !sendToSender(recognizable(sender), reply)) {
            sendToShared(reply, text);
        }
    }

    /** Sends the reply to a request whose address is unknown. */
    void send(String text) throws JMSException {
        sendToShared(session.createTextMessage(text), text);
    }

    private boolean sendToSender(Destination sender, Message reply) {
        if (isFull(sender)) {
            return false;
        }
        try {
            sendWithProducer(sender, reply);
            return true;
        } catch (JMSException e) { // ActiveMQ reports a deleted temporary queue as an internal error.
            if (e instanceof JmsOperationTimedOutException) {
                full.put(sender, true);
            }
            log.accept(SafeText.line("a reply for " + sender + " goes to " + sharedName + " after " + e));
            return false;
        }
    }

    /** The queue of a kept producer may have been deleted. Only a new producer shows whether the address is gone. */
    private void sendWithProducer(Destination sender, Message reply) throws JMSException {
        MessageProducer kept = producers.remove(sender);
        MessageProducer producer = kept == null ? session.createProducer(sender) : kept;
        try {
            producer.send(reply);
        } catch (JMSException e) {
            close(producer);
            if (kept == null || e instanceof JmsOperationTimedOutException) {
                throw e;
            }
            sendWithProducer(sender, reply);
            return;
        }
        producers.put(sender, producer);
        closeProducersBeyond(PRODUCERS_MAX);
    }

    /** Called when no request is waiting, because an open producer can keep a broker from deleting an unused queue. */
    void closeProducers() {
        closeProducersBeyond(0);
    }

    private void closeProducersBeyond(int count) {
        while (producers.size() > count) {
            close(requireNonNull(producers.pollFirstEntry()).getValue());
        }
    }

    private void close(MessageProducer producer) {
        try {
            producer.close();
        } catch (JMSException e) {
            log.accept(SafeText.line("the producer of a reply address did not close: " + e));
        }
    }

    private void sendToShared(Message reply, String text) throws JMSException {
        if (!isFull(shared.getDestination())) {
            try {
                shared.send(reply);
                return;
            } catch (JmsOperationTimedOutException e) {
                full.put(shared.getDestination(), true);
            }
        }
        // Only the first word, which holds the request id: the answer may be private.
        log.accept(SafeText.line(text.replaceFirst("(?s) .*", "") + " is dropped, because " + sharedName
                + " is full. The caller can repeat the request with the same id"));
    }

    private boolean isFull(Destination address) {
        return full.getIfPresent(address) != null;
    }

    /**
     * A plain AMQP client gives its dynamic address without the mark of a temporary destination. ActiveMQ Classic then does not
     * recognize its own address, and keeps the reply in a new ordinary queue.
     */
    private static Destination recognizable(Destination replyTo) {
        String address = replyTo instanceof JmsDestination known ? known.getAddress() : "";
        if (address.startsWith("temp-queue://")) {
            return new JmsTemporaryQueue(address);
        }
        return address.startsWith("temp-topic://") ? new JmsTemporaryTopic(address) : replyTo;
    }
}
