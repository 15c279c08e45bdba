/** Reads the class files that a service reaches, and finds the calls whose results differ between replicas. */
@NullMarked
package org.kingcobra.bft.internal.determinism;

import org.jspecify.annotations.NullMarked;
