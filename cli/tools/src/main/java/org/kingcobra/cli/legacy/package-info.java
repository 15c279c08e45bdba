/** Commands for the file formats of the design notes: {@code import-queue}, {@code import-ledger} and {@code eventnet}. */
@NullMarked
package org.kingcobra.cli.legacy;

import org.jspecify.annotations.NullMarked;
