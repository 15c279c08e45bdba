/**
 * JMH microbenchmarks of pure code: the fusion of one round, and the transfers of one command. They run in this
 * process, on a thread of their own. Open {@link org.kingcobra.bench.jmh.Microbenchmarks} first.
 */
@NullMarked
package org.kingcobra.bench.jmh;

import org.jspecify.annotations.NullMarked;
