@NullMarked
package org.kingcobra.bft.internal.node.client;

import org.jspecify.annotations.NullMarked;
