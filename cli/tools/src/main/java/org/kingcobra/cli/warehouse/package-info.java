/**
 * Exports a group's history as Parquet files, for analysis in a data warehouse.
 *
 * <p>Start reading at {@link TabledHistoryCommand}, which adds the option {@code --tables} to {@code kingcobra
 * history}. {@code HistoryTables} writes the commands, events and maps. The output folder appears only if the whole
 * replay succeeds. This package is not a library API.
 */
@NullMarked
package org.kingcobra.cli.warehouse;

import org.jspecify.annotations.NullMarked;
