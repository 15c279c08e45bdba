/**
 * Commands that read the file formats of KingCobra's prototype (docs/internals/formats.md).
 *
 * <p>{@link ImportQueueCommand} reads message queue files, {@link ImportLedgerCommand} reads text ledgers, and
 * {@link EventNetCommand} orders a graph of events by causality. Start reading at {@code Conversion}, which handles the
 * inputs, outputs and report of all three. This package is not a library API.
 */
@NullMarked
package org.kingcobra.cli.legacy;

import org.jspecify.annotations.NullMarked;
