/**
 * Groups whose replicas and clients share one JVM. They need no Netty.
 * Start with {@link org.kingcobra.bft.internal.embedded.EmbeddedGroup}.
 */
@NullMarked
package org.kingcobra.bft.internal.embedded;

import org.jspecify.annotations.NullMarked;
