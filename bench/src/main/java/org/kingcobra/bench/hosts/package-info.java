/** The service, the clients and the check that {@code bench/hosts.sh} runs. May use threads and clocks. */
@NullMarked
package org.kingcobra.bench.hosts;

import org.jspecify.annotations.NullMarked;
