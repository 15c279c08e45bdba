/** The HTTP port of a replica process. See docs/operations.md. */
@NullMarked
package org.kingcobra.cli.monitor;

import org.jspecify.annotations.NullMarked;
