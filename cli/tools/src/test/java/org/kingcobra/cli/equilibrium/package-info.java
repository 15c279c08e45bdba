@NullMarked
package org.kingcobra.cli.equilibrium;

import org.jspecify.annotations.NullMarked;
