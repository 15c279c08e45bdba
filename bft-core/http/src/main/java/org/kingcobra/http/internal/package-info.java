/**
 * Implements the HTTP gateway, which translates HTTP and JSON into calls of replicated services.
 *
 * <p>Start reading at {@link HttpListener}, which accepts connections and runs each request on a thread that may block.
 * {@link HttpApi} signs requests with the gateway's key, whereas {@link RelayApi} forwards requests that callers have
 * signed. Both are thread-safe. {@link JsonEncoder} and {@link JsonDecoder} convert between JSON and the services'
 * binary encoding, for the command line too.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package org.kingcobra.http.internal;

import org.jspecify.annotations.NullMarked;
