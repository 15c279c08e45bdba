/**
 * The commands that call a group from shells and from programs in other languages.
 *
 * <p>{@link ClientCommand} implements {@code kingcobra client}, and {@link GatewayCommand} implements {@code kingcobra
 * gateway}. Text commands arrive from the command line, a TCP connection or a JMS queue. Start reading at
 * {@code TextClient}, which executes all of them, and is blocking and thread-safe. {@link VerifyCommand} checks
 * receipts (signed answers), and {@link ArbiterCommand} runs an arbiter for the court, the dispute resolution service.
 *
 * <p>See {@code docs/how-to/call-over-http.md}. This package is not a library API.
 */
@NullMarked
package org.kingcobra.cli.client;

import org.jspecify.annotations.NullMarked;
