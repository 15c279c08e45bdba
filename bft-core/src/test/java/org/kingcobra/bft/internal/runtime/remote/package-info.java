@NullMarked
package org.kingcobra.bft.internal.runtime.remote;

import org.jspecify.annotations.NullMarked;
