/** The parts that all commands share: the runner, exit statuses, safe output and the standard services. */
@NullMarked
package org.kingcobra.cli;

import org.jspecify.annotations.NullMarked;
