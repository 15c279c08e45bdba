/**
 * Renders the web console, which shows operators a group's health, its activity and any detected misbehavior.
 *
 * <p>Start reading at {@link ConsoleReader}, which queries the group through an ordinary client and returns a
 * {@link ConsoleSnapshot}. {@link ConsoleSite} renders the snapshot as HTML pages. Neither class uses threads or a
 * clock. {@link Assessment} decides what is wrong, for {@code kingcobra status} too.
 *
 * <p>Much of the displayed text comes from untrusted clients, so all markup must be built with {@link Html}, which
 * escapes values. This package is not a library API.
 */
@NullMarked
package org.kingcobra.console;

import org.jspecify.annotations.NullMarked;
