package org.kingcobra.peers;

import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import java.nio.file.Path;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.BrokerService;

/**
 * One queue of an ActiveMQ Classic broker with its default store, KahaDB, which syncs each persistent message before it confirms it.
 * The producers share one connection, and the consumers share another.
 */
public final class ActiveMqQueue implements Supplier<UnaryOperator<byte[]>>, LongSupplier, AutoCloseable {
    private static final String QUEUE = "jobs";
    private static final int CONSUMERS = 8;

    private final BrokerService broker = new BrokerService();
    private final LongAdder consumed = new LongAdder();
    private final Connection producers;
    private final Connection consumers;

    public ActiveMqQueue(Path folder, int port) throws Exception {
        String address = "tcp://127.0.0.1:" + port;
        broker.setDataDirectoryFile(folder.toFile());
        broker.setUseJmx(false);
        broker.addConnector(address);
        broker.start();
        ActiveMQConnectionFactory connections = new ActiveMQConnectionFactory(address);
        producers = connections.createConnection();
        consumers = connections.createConnection();
        for (int i = 0; i < CONSUMERS; i++) {
            Session session = consumers.createSession(Session.AUTO_ACKNOWLEDGE);
            session.createConsumer(session.createQueue(QUEUE)).setMessageListener(item -> consumed.increment());
        }
        consumers.start();
    }

    /** A new producer. It returns its item once the broker has stored it. */
    @Override
    public UnaryOperator<byte[]> get() {
        try {
            Session session = producers.createSession(Session.AUTO_ACKNOWLEDGE);
            MessageProducer producer = session.createProducer(session.createQueue(QUEUE));
            producer.setDeliveryMode(DeliveryMode.PERSISTENT);
            return item -> send(session, producer, item);
        } catch (JMSException e) {
            throw new IllegalStateException("ActiveMQ has refused a producer", e);
        }
    }

    private static byte[] send(Session session, MessageProducer producer, byte[] item) {
        try {
            BytesMessage message = session.createBytesMessage();
            message.writeBytes(item);
            producer.send(message);
            return item;
        } catch (JMSException e) {
            throw new IllegalStateException("ActiveMQ has refused an item", e);
        }
    }

    /** The number of items that the consumers have received. */
    @Override
    public long getAsLong() {
        return consumed.sum();
    }

    @Override
    public void close() throws Exception {
        producers.close();
        consumers.close();
        broker.stop();
    }
}
