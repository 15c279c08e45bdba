/**
 * Checks that a group on several hosts is linearizable. The script {@code bench/hosts.sh} runs
 * these commands.
 *
 * <p>Start reading at {@link RecordCallsCommand}, which runs concurrent clients against a service of registers and
 * records every call. {@link CheckCallsCommand} then checks the recorded calls, in which a lost or duplicated write is
 * visible. The clients use threads and real clocks. This package is not a library API.
 */
@NullMarked
package org.kingcobra.bench.hosts;

import org.jspecify.annotations.NullMarked;
