/**
 * Serves the health checks {@code /livez} and {@code /readyz}, and the metrics endpoint {@code /metrics}, of a server
 * process.
 *
 * <p>Start reading at {@link MonitorServer}, which serves the monitoring endpoints of a replica or a gateway.
 * {@link HttpPort} is the underlying HTTP server. All endpoints
 * are read-only. See {@code docs/how-to/monitor.md}. This package is not a library API.
 */
@NullMarked
package org.kingcobra.cli.monitor;

import org.jspecify.annotations.NullMarked;
