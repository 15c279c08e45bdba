@NullMarked
package org.kingcobra.bft.internal.order;

import org.jspecify.annotations.NullMarked;
