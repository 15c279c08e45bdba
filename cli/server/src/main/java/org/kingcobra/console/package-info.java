/**
 * The console's pages. {@link org.kingcobra.console.ConsoleReader} reads a group through a public client, and
 * {@link org.kingcobra.console.ConsoleSite} turns the snapshot into HTML. Neither has a thread or a clock.
 */
@NullMarked
package org.kingcobra.console;

import org.jspecify.annotations.NullMarked;
