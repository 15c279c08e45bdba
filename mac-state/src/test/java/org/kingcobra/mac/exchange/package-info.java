@NullMarked
package org.kingcobra.mac.exchange;

import org.jspecify.annotations.NullMarked;
