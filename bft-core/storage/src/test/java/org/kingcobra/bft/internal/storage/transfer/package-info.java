@NullMarked
package org.kingcobra.bft.internal.storage.transfer;

import org.jspecify.annotations.NullMarked;
