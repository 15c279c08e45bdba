@NullMarked
package org.kingcobra.bft.internal.runtime.embedded;

import org.jspecify.annotations.NullMarked;
