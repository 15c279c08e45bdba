@NullMarked
package org.kingcobra.bft.internal.runtime;

import org.jspecify.annotations.NullMarked;
