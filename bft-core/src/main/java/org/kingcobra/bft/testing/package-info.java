/**
 * Unit tests of services, without a group. The module {@code simulator} tests them in groups, under faults.
 *
 * <p>Stability: <b>stable</b>.
 */
@NullMarked
package org.kingcobra.bft.testing;

import org.jspecify.annotations.NullMarked;
