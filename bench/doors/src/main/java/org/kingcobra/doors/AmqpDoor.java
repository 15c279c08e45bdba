package org.kingcobra.doors;

import jakarta.jms.JMSContext;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.Queue;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.kingcobra.bench.features.JsonDoor;
import org.kingcobra.bench.features.Programs;
import org.kingcobra.bench.features.Site;

/** A JMS caller, a broker, and {@code kingcobra gateway} with a consumer for each thread of the job. */
public final class AmqpDoor extends JsonDoor {
    private static final String OK = " OK ";

    private final Map<String, CompletableFuture<String>> pending = new ConcurrentHashMap<>();
    private final JMSContext sending;
    private final Queue requests;
    private final Queue replies;

    public AmqpDoor(Site site) throws Exception {
        super(site);
        URI broker = Broker.start(site, "amqp");
        sending = new JmsConnectionFactory(broker + "?jms.forceAsyncSend=true").createContext();
        site.own(sending);
        requests = sending.createQueue("requests");
        replies = sending.createQueue("replies");
        JMSContext receiving = sending.createContext(JMSContext.AUTO_ACKNOWLEDGE);
        site.own(receiving);
        receiving.createConsumer(replies).setMessageListener(this::complete);
        Programs.gateway(
                site, List.of("--broker=" + broker, "--queue=requests", "--allow=call", "--consumers=" + Site.THREADS));
    }

    private void complete(Message reply) {
        try {
            Objects.requireNonNull(pending.remove(reply.getJMSCorrelationID())).complete(reply.getBody(String.class));
        } catch (JMSException e) {
            pending.values().forEach(answer -> answer.completeExceptionally(e));
        }
    }

    @Override
    protected String send(String service, String name, boolean isCommand, String json) {
        String id = Site.newRequestId();
        CompletableFuture<String> answer = new CompletableFuture<>();
        pending.put(id, answer);
        synchronized (sending) { // A context is for one thread at a time.
            sending.createProducer()
                    .setJMSCorrelationID(id)
                    .setJMSReplyTo(replies)
                    .send(requests, "REQUEST:" + id + " call " + service + "." + name + " " + json);
        }
        String reply = Site.await(answer);
        String start = "REPLY:" + id + OK;
        Site.expect(true, reply.startsWith(start), "whether " + reply + " is a success");
        return reply.substring(start.length());
    }
}
