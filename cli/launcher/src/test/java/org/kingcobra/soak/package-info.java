/** The soak test of a large, busy group of replica processes. */
@NullMarked
package org.kingcobra.soak;

import org.jspecify.annotations.NullMarked;
