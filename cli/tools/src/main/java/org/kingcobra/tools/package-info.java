/**
 * The entry point of the command-line tools.
 *
 * <p>{@link Tools} registers all commands of the server, plus the demo and the data analysis commands. This package is
 * not a library API.
 */
@NullMarked
package org.kingcobra.tools;

import org.jspecify.annotations.NullMarked;
