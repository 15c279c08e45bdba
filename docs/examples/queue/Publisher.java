import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSContext;
import jakarta.jms.JMSProducer;
import jakarta.jms.Queue;
import org.apache.qpid.jms.JmsConnectionFactory;

// Sends a command to the gateway's queue, a given number of times. Arguments: broker URL, count, command.
void main(String[] arguments) {
    int count = Integer.parseInt(arguments[1]);
    try (JMSContext broker = new JmsConnectionFactory(arguments[0]).createContext()) {
        Queue requests = broker.createQueue("kingcobraq");
        JMSProducer producer = broker.createProducer().setDeliveryMode(DeliveryMode.PERSISTENT);
        for (int i = 0; i < count; i++) {
            producer.send(requests, "REQUEST:" + UUID.randomUUID() + " " + arguments[2]);
        }
    }
}
