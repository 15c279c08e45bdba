/**
 * Unit tests of services, without a group. The module {@code simulator} tests them in groups, under faults.
 */
@NullMarked
package org.kingcobra.bft.testing;

import org.jspecify.annotations.NullMarked;
