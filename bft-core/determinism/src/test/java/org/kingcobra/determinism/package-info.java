/** The check does not read classes under {@code org.kingcobra.bft}, so its tests and their services lie here. */
@NullMarked
package org.kingcobra.determinism;

import org.jspecify.annotations.NullMarked;
