@NullMarked
package org.kingcobra.bench.load.internal;

import org.jspecify.annotations.NullMarked;
