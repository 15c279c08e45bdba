import jakarta.jms.JMSConsumer;
import jakarta.jms.JMSContext;
import org.apache.qpid.jms.JmsConnectionFactory;

// Receives a given number of replies of the group, and prints how long that took. Arguments: broker URL, count.
void main(String[] arguments) {
    int count = Integer.parseInt(arguments[1]);
    try (JMSContext broker = new JmsConnectionFactory(arguments[0]).createContext()) {
        JMSConsumer replies = broker.createConsumer(broker.createQueue("kingcobraq.replies"));
        long startNanos = System.nanoTime();
        for (int i = 0; i < count; i++) {
            String reply = replies.receiveBody(String.class, 60_000);
            if (reply == null || !reply.matches("REPLY:\\S+ OK.*")) {
                throw new IllegalStateException("expected OK within a minute, got " + reply);
            }
        }
        System.out.printf("%d replies in %.1f s%n", count, (System.nanoTime() - startNanos) / 1e9);
    }
}
