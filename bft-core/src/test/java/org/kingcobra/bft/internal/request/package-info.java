@NullMarked
package org.kingcobra.bft.internal.request;

import org.jspecify.annotations.NullMarked;
