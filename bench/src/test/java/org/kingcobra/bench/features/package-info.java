@NullMarked
package org.kingcobra.bench.features;

import org.jspecify.annotations.NullMarked;
