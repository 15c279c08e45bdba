@NullMarked
package org.kingcobra.bft.internal.execution.governance;

import org.jspecify.annotations.NullMarked;
