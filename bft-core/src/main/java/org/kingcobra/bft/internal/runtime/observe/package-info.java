/**
 * Hooks for instrumenting a client's calls, without a dependency on a metrics library.
 *
 * <p>Start reading at {@link InterceptingClient}, a decorator that reports the start and the end of each call.
 * {@link RequestLabels} looks up the service that handles a request, for use as a metric label. Both are thread-safe.
 * This package is internal and may change in any release.
 */
@NullMarked
package org.kingcobra.bft.internal.runtime.observe;

import org.jspecify.annotations.NullMarked;
