package org.kingcobra.bft.model;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.net.HostAndPort;
import org.apiguardian.api.API;

/**
 * The network address of a replica. The host name is resolved again for each connection. Instances are immutable and
 * thread-safe.
 *
 * @param host a host name or an IP address, without brackets
 * @param port the TCP port, from 1 to 65535
 */
@API(status = API.Status.STABLE)
public record Address(String host, int port) {
    /**
     * Creates an address without resolving the host.
     *
     * @param host a host name or an IP address, without brackets
     * @param port the TCP port, from 1 to 65535
     * @throws IllegalArgumentException if the host is malformed or the port is out of range
     */
    public Address {
        checkArgument(host.matches("[\\w.:%-]{1,253}"), "expected a host name or an IP address, got '%s'", host);
        checkArgument(port >= 1 && port <= 65_535, "expected a port from 1 to 65535, got %s", port);
    }

    /**
     * Parses an address such as {@code replica1.example.com:7000}.
     *
     * @param text an address in the form {@code host:port} or {@code [ipv6]:port}
     * @return the parsed address
     * @throws IllegalArgumentException if the text is not a valid address
     */
    public static Address parse(String text) {
        checkArgument(text.matches("([^:]+|\\[.+]):\\d{1,5}"), "expected HOST:PORT, got '%s'", text);
        HostAndPort parts = HostAndPort.fromString(text);
        return new Address(parts.getHost(), parts.getPort());
    }

    @Override
    public String toString() {
        return HostAndPort.fromParts(host, port).toString();
    }
}
