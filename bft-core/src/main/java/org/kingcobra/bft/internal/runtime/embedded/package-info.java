/**
 * Runs all replicas and clients of a group in one JVM. Messages pass directly between threads, so Netty is not
 * required.
 *
 * <p>Start reading at {@link EmbeddedGroup}, which runs each replica on its own thread. {@link GroupLauncher} starts
 * groups on behalf of the public API, and discovers alternative ordering engines through {@link EngineProvider}.
 * {@link LocalGroup} contains the code that all engines share.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package org.kingcobra.bft.internal.runtime.embedded;

import org.jspecify.annotations.NullMarked;
