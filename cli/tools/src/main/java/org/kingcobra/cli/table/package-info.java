/**
 * The one reader of tables, for {@code fuse}, {@code flow}, {@code merit} and {@code equilibrium}. It gives a right answer or none.
 * Where a guess could change the answer, it throws a {@code UsageException} that names the option.
 */
@NullMarked
package org.kingcobra.cli.table;

import org.jspecify.annotations.NullMarked;
