@NullMarked
package org.kingcobra.bft.internal.node.replica;

import org.jspecify.annotations.NullMarked;
