/** Tests of the pure fusion library; {@code NaiveOracle} is the slow reference implementation. */
@NullMarked
package org.kingcobra.fusion;

import org.jspecify.annotations.NullMarked;
