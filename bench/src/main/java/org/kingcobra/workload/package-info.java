/**
 * The services of the library as workloads: money that must neither double nor vanish, and
 * sensors whose lies must not carry the day. Knows the services, {@code sim.workload} and {@code sim.check}. Pure; open {@link org.kingcobra.workload.MoneyWorkload} first.
 */
@NullMarked
package org.kingcobra.workload;

import org.jspecify.annotations.NullMarked;
