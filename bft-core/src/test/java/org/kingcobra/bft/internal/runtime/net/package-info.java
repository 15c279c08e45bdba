@NullMarked
package org.kingcobra.bft.internal.runtime.net;

import org.jspecify.annotations.NullMarked;
