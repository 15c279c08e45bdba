/**
 * Lets a replicated service write log messages without duplicates.
 *
 * <p>Every replica of an embedded group executes each command, and executes it again when it replays its log after a
 * crash. An ordinary logger would therefore repeat each message several times. Obtain your logger from
 * {@link HandlerLogs}, which writes each message once per process.
 */
@NullMarked
package org.kingcobra.bft.logging;

import org.jspecify.annotations.NullMarked;
