/**
 * The library's services as workloads: money that must neither double nor vanish, and faulty sensors that must not
 * corrupt the result. The package is pure, and uses the services, {@code sim.workload} and {@code sim.check}. Open
 * {@link org.kingcobra.workload.MoneyWorkload} first.
 */
@NullMarked
package org.kingcobra.workload;

import org.jspecify.annotations.NullMarked;
