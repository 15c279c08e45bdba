/** {@code kingcobra client} and {@code kingcobra gateway}: three ways into one {@link TextClient}. See docs/gateway.md. */
@NullMarked
package org.kingcobra.cli.client;

import org.jspecify.annotations.NullMarked;
