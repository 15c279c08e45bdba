/** The command that executes a group's history again, and lists it or writes it as tables. */
@NullMarked
package org.kingcobra.cli.history;

import org.jspecify.annotations.NullMarked;
