/** The ledger's part in the description of a consortium for tests and benchmarks. */
@NullMarked
package org.kingcobra.mac.testing;

import org.jspecify.annotations.NullMarked;
