@NullMarked
package org.kingcobra.bft.internal.util;

import org.jspecify.annotations.NullMarked;
