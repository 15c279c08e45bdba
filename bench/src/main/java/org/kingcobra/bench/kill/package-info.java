/**
 * Crash tests that kill real replica processes under load, and verify that no acknowledged operation is lost or
 * duplicated.
 *
 * <p>Start reading at {@link ProcessGroup}, which runs four replicas on the loopback interface. {@link ProcessFault}
 * injects a fault, and {@link NumberedLoad} sends operations whose sum reveals any loss or duplicate. The code uses
 * threads and real clocks, and requires a POSIX shell to send signals.
 */
@NullMarked
package org.kingcobra.bench.kill;

import org.jspecify.annotations.NullMarked;
