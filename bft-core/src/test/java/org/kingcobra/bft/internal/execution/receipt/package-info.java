@NullMarked
package org.kingcobra.bft.internal.execution.receipt;

import org.jspecify.annotations.NullMarked;
