/** The entry point of the server. */
@NullMarked
package org.kingcobra.server;

import org.jspecify.annotations.NullMarked;
