@NullMarked
package org.kingcobra.bft.internal.execution;

import org.jspecify.annotations.NullMarked;
