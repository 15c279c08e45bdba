@NullMarked
package org.kingcobra.bft.internal.storage.log;

import org.jspecify.annotations.NullMarked;
