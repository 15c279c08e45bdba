/**
 * Reads and writes tables in delimited text (CSV) and Parquet, for the commands {@code fuse}, {@code flow},
 * {@code merit} and {@code equilibrium}.
 *
 * <p>Start reading at {@link Table}. {@link NumberText}, {@link MoneyText} and {@link TimeText} parse the cells, and
 * {@link TableWriter} produces output.
 *
 * <p>The reader never guesses where a wrong guess could change the result, as with the ambiguous number {@code 1,234}.
 * It throws a {@link org.kingcobra.cli.UsageException} that tells the user which option resolves the ambiguity. This
 * package is not a library API.
 */
@NullMarked
package org.kingcobra.cli.table;

import org.jspecify.annotations.NullMarked;
