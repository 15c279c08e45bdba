/** The command that checks a group's history, lists it, and executes it again. */
@NullMarked
package org.kingcobra.cli.history;

import org.jspecify.annotations.NullMarked;
