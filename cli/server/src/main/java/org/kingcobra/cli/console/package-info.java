/** {@code kingcobra console}: serves the page of {@code org.kingcobra.console} on loopback, and keeps it up to date. */
@NullMarked
package org.kingcobra.cli.console;

import org.jspecify.annotations.NullMarked;
