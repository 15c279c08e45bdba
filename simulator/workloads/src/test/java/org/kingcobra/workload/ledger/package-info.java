@NullMarked
package org.kingcobra.workload.ledger;

import org.jspecify.annotations.NullMarked;
