/**
 * The {@code flow} and {@code export} commands, which analyze who pays whom.
 *
 * <p>Start reading at {@link FlowCommand}, which builds a {@link org.kingcobra.mac.economy.flow.MoneyFlowGraph} and
 * reports on it as text, JSON or HTML. {@link ExportCommand} writes payments as tables for other tools.
 * {@code PaymentSource} reads the payments from a ledger or from a file. This package is not a library API.
 */
@NullMarked
package org.kingcobra.cli.flow;

import org.jspecify.annotations.NullMarked;
