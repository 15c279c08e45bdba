/**
 * The open loop behind the load generator. It sends at a fixed arrival rate, which avoids coordinated omission.
 *
 * <p>Start reading at {@link OpenLoop}, which takes the time as an argument. {@link Pacer} drives it with a thread and a
 * real clock. This package is not a library API.
 */
@NullMarked
package org.kingcobra.bench.load.internal;

import org.jspecify.annotations.NullMarked;
