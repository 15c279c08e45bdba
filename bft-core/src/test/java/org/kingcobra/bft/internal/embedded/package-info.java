@NullMarked
package org.kingcobra.bft.internal.embedded;

import org.jspecify.annotations.NullMarked;
