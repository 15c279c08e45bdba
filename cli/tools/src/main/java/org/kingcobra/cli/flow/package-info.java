/**
 * The subcommands {@code flow} and {@code export}: payments from a ledger or a file become a report or tables.
 */
@NullMarked
package org.kingcobra.cli.flow;

import org.jspecify.annotations.NullMarked;
