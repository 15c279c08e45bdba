/**
 * The {@code kingcobra history} command, with which an auditor verifies, lists and replays the commands that a group
 * has executed.
 *
 * <p>Start reading at {@link HistoryCommand}. {@link CallDecoder} converts the archived requests and answers to JSON,
 * and treats their bytes as untrusted. {@link Listing} chooses the commands and timers to print, with their effects. See {@code docs/how-to/prove-and-audit.md}. This package is not a library API.
 */
@NullMarked
package org.kingcobra.cli.history;

import org.jspecify.annotations.NullMarked;
