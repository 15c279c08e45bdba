@NullMarked
package org.kingcobra.cli.table;

import org.jspecify.annotations.NullMarked;
