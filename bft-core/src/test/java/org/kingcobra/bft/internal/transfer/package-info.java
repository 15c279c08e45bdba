@NullMarked
package org.kingcobra.bft.internal.transfer;

import org.jspecify.annotations.NullMarked;
