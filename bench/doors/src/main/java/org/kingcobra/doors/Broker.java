package org.kingcobra.doors;

import java.net.URI;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.TransportConnector;
import org.kingcobra.bench.features.Site;
import org.kingcobra.bench.peer.LoopbackPorts;

/** ActiveMQ Classic without a store, so that it adds little to a row. */
final class Broker {
    private Broker() {}

    /** Starts a broker that ends with the site, and returns its address for a protocol such as {@code amqp}. */
    static URI start(Site site, String protocol) throws Exception {
        BrokerService broker = new BrokerService();
        broker.setPersistent(false);
        broker.setUseJmx(false);
        broker.setAdvisorySupport(false);
        broker.setDataDirectoryFile(site.folder().toFile());
        String host = protocol + "://" + LoopbackPorts.HOST + ":";
        TransportConnector connector = broker.addConnector(host + 0);
        broker.start();
        site.own(broker::stop);
        return URI.create(host + connector.getConnectUri().getPort());
    }
}
