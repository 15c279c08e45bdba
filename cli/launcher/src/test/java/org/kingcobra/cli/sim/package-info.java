@NullMarked
package org.kingcobra.cli.sim;

import org.jspecify.annotations.NullMarked;
