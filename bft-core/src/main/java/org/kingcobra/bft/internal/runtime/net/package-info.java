/**
 * The network transport, which carries frames between replicas and clients over Netty and mutual TLS 1.3.
 *
 * <p>Start reading at {@link Transport}, which maintains the connections of one replica or client.
 * {@link TlsCredential} binds a TLS certificate to an Ed25519 identity, so peers are authenticated by their public
 * keys. {@link ConnectionQuotas} and {@link FrameMemory} limit the resources that an attacker can consume. The package
 * is independent of the ordering protocol.
 *
 * <p>A transport's state is confined to one event loop, and the callbacks of {@link TransportHandler} must not block.
 * This package is internal and may change in any release.
 */
@NullMarked
package org.kingcobra.bft.internal.runtime.net;

import org.jspecify.annotations.NullMarked;
