/**
 * Load-tests a user's own operation at fixed arrival rates, for {@code kingcobra bench --operation}.
 *
 * <p>Start reading at {@link LoadRun}, which connects to the group, warms up, measures each rate and writes the report.
 * {@link LoadOptions} defines the command-line options. The code uses real clocks, and calls the user's operation from
 * many threads. This package is not a library API.
 */
@NullMarked
package org.kingcobra.cli.bench;

import org.jspecify.annotations.NullMarked;
