@NullMarked
package org.kingcobra.bft.internal.governance;

import org.jspecify.annotations.NullMarked;
