package org.kingcobra.bft;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.net.HostAndPort;
import org.apiguardian.api.API;

/**
 * The network address of a replica. The name is resolved anew for each connection.
 *
 * @param host a host name or an IP address, without brackets
 * @param port a TCP port
 */
@API(status = API.Status.STABLE)
public record Address(String host, int port) {
    /**
     * Checks the host and the port.
     *
     * @throws IllegalArgumentException if the host is malformed, or the port is not from 1 to 65535
     */
    public Address {
        checkArgument(host.matches("[\\w.:%-]{1,253}"), "expected a host name or an IP address, got '%s'", host);
        checkArgument(port >= 1 && port <= 65_535, "expected a port from 1 to 65535, got %s", port);
    }

    /**
     * Reads {@code host:port} or {@code [ipv6]:port}.
     *
     * @throws IllegalArgumentException for other text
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
