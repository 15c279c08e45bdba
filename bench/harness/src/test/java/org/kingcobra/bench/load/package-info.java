@NullMarked
package org.kingcobra.bench.load;

import org.jspecify.annotations.NullMarked;
