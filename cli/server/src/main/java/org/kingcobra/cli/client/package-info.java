/** {@code kingcobra client} and {@code kingcobra gateway}: three ways into one {@link TextClient}. See docs/how-to/use-the-gateway.md. */
@NullMarked
package org.kingcobra.cli.client;

import org.jspecify.annotations.NullMarked;
