@NullMarked
package org.kingcobra.workload.market;

import org.jspecify.annotations.NullMarked;
