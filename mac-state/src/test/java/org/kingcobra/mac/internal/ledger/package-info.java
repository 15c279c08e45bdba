@NullMarked
package org.kingcobra.mac.internal.ledger;

import org.jspecify.annotations.NullMarked;
