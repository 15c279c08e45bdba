@NullMarked
package org.kingcobra.mac.economy.price;

import org.jspecify.annotations.NullMarked;
