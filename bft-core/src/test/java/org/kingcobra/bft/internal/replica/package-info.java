@NullMarked
package org.kingcobra.bft.internal.replica;

import org.jspecify.annotations.NullMarked;
