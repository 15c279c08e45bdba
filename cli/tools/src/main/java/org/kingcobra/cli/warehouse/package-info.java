/** Writes a replayed history as Parquet files. */
@NullMarked
package org.kingcobra.cli.warehouse;

import org.jspecify.annotations.NullMarked;
