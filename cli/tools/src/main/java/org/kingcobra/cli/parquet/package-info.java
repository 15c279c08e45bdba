/** Writes a replayed history as Parquet files. */
@NullMarked
package org.kingcobra.cli.parquet;

import org.jspecify.annotations.NullMarked;
