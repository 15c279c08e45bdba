@NullMarked
package org.kingcobra.mac.economy.flow;

import org.jspecify.annotations.NullMarked;
