/**
 * Exposes replicated services over HTTP and JSON, for callers that cannot use the Java client.
 *
 * <p>Start with {@link HttpGateway}, a server that translates HTTP requests into commands and queries. By default the
 * gateway signs all requests with its own key, so it requires an access token, and beyond the loopback interface also
 * TLS. In relay mode, each caller signs its own requests instead. See {@code docs/how-to/call-over-http.md}.
 */
@NullMarked
package org.kingcobra.http;

import org.jspecify.annotations.NullMarked;
