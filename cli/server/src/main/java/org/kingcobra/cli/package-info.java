/**
 * The command line {@code kingcobra}: parses options, reads files, starts groups, prints. May touch files, threads and clocks.
 * Open {@link org.kingcobra.cli.KingCobra} first.
 */
@NullMarked
package org.kingcobra.cli;

import org.jspecify.annotations.NullMarked;
