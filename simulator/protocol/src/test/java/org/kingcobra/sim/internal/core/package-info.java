@NullMarked
package org.kingcobra.sim.internal.core;

import org.jspecify.annotations.NullMarked;
