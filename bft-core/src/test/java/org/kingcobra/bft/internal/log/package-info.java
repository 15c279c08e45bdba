@NullMarked
package org.kingcobra.bft.internal.log;

import org.jspecify.annotations.NullMarked;
