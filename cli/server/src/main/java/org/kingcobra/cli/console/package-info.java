/**
 * The {@code kingcobra console} command, which serves a web dashboard of a running group on the loopback interface.
 *
 * <p>Start reading at {@link ConsoleCommand}. {@code ConsoleServer} handles HTTP, and the thread-safe
 * {@code ConsoleFeed} refreshes the data on demand. The pages are rendered by {@link org.kingcobra.console}. This
 * package is not a library API.
 */
@NullMarked
package org.kingcobra.cli.console;

import org.jspecify.annotations.NullMarked;
