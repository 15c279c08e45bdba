package org.kingcobra.bft.internal.runtime.net;

import java.net.InetAddress;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import org.kingcobra.bft.internal.util.wire.FrameKind;
import org.kingcobra.bft.internal.util.wire.LinkHello;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.ClientId;

/** One test of whether a key answers at an address. Like a client, it tries each IP address of the host. Only the event loop runs it. */
final class AddressProbe {
    private final Transport transport;
    private final Address address;
    private final ClientId key;
    private final String recorded;
    private final Consumer<Optional<String>> outcome;
    private final Queue<InetAddress> untried = new ArrayDeque<>();

    AddressProbe(
            Transport transport, Address address, ClientId key, String recorded, Consumer<Optional<String>> outcome) {
        this.transport = transport;
        this.address = address;
        this.key = key;
        this.recorded = recorded;
        this.outcome = outcome;
    }

    void resolved(List<InetAddress> hosts) {
        untried.addAll(hosts);
        connect();
    }

    private void connect() {
        transport.connect(untried.remove(), address.port(), connection -> connection.probe = this, this::failed);
    }

    void secured(Connection connection) {
        if (connection.key().equals(key)) {
            connection.send(
                    FrameKind.HELLO,
                    LinkHello.newBuilder().setTestedAddress(recorded).build().toByteString());
        } else {
            connection.close("the process there has the key " + connection.key().abbreviated() + " instead of "
                    + key.abbreviated());
        }
    }

    void answered(Connection connection) {
        connection.probe = null;
        connection.close("the address works");
        outcome.accept(Optional.empty());
    }

    void failed(String reason) {
        if (untried.isEmpty()) {
            outcome.accept(Optional.of(address + " (" + reason + ")"));
        } else {
            connect();
        }
    }
}
