@NullMarked
package org.kingcobra.bft.internal.storage.state;

import org.jspecify.annotations.NullMarked;
