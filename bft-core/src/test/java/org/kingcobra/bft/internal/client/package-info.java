@NullMarked
package org.kingcobra.bft.internal.client;

import org.jspecify.annotations.NullMarked;
