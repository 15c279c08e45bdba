@NullMarked
package org.kingcobra.sim.internal.group;

import org.jspecify.annotations.NullMarked;
