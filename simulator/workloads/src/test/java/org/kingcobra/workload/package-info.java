@NullMarked
package org.kingcobra.workload;

import org.jspecify.annotations.NullMarked;
