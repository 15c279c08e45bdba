@NullMarked
package org.kingcobra.bft.internal.session;

import org.jspecify.annotations.NullMarked;
