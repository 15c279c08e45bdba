/**
 * Reads and writes tables in CSV and Parquet, for the commands {@code fuse}, {@code flow},
 * {@code merit} and {@code equilibrium}.
 *
 * <p>Start reading at {@link Table}. {@link NumberText} and {@link TimeText} parse the cells, and
 * {@link TableWriter} produces output.
 *
 * <p>Nothing is inferred from the contents of a table. Columns are found by name, and numbers and times have fixed
 * formats. This package is not a library API.
 */
@NullMarked
package org.kingcobra.cli.table;

import org.jspecify.annotations.NullMarked;
