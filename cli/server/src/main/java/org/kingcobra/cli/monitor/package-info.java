/** The HTTP port of a replica process. See docs/how-to/monitor.md. */
@NullMarked
package org.kingcobra.cli.monitor;

import org.jspecify.annotations.NullMarked;
