@NullMarked
package org.kingcobra.bft.internal.remote;

import org.jspecify.annotations.NullMarked;
