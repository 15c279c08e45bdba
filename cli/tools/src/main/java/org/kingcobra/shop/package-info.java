/** Example services. The launcher can run them: {@code --service org.kingcobra.shop.Inventory}. */
@NullMarked
package org.kingcobra.shop;

import org.jspecify.annotations.NullMarked;
