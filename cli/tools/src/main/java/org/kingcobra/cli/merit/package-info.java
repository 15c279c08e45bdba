/** The command {@code merit}: ranks members by their citations, and explains a member's merit. */
@NullMarked
package org.kingcobra.cli.merit;

import org.jspecify.annotations.NullMarked;
