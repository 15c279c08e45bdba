@NullMarked
package org.kingcobra.bft.internal.receipt;

import org.jspecify.annotations.NullMarked;
