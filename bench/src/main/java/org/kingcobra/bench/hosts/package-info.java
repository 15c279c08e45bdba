/**
 * Checks that a group on several hosts is linearizable, for the script {@code bench/hosts.sh}.
 *
 * <p>Start reading at {@link SwapRegisters}, a service in which a lost or duplicated write is visible.
 * {@link RegisterHistory} checks the recorded calls of its clients. This package is not a library API.
 */
@NullMarked
package org.kingcobra.bench.hosts;

import org.jspecify.annotations.NullMarked;
