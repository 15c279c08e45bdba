/**
 * The {@code kingcobra analyse fuse} command, which applies Brooks-Iyengar sensor fusion to a table of recorded
 * readings.
 *
 * <p>Start reading at {@link FuseCommand}. {@link ReadingOptions} specifies how to interpret the table, and
 * {@code RoundReader} groups its rows into rounds of simultaneous sensor readings. The rounds are fused locally, or by
 * a replicated group through {@code GroupFusion}. This package is not a library API.
 */
@NullMarked
package org.kingcobra.cli.fuse;

import org.jspecify.annotations.NullMarked;
