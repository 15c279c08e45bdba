@NullMarked
package org.kingcobra.bft.internal.execution.session;

import org.jspecify.annotations.NullMarked;
