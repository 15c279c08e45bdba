/** Long tests of replica processes: a large, busy group, and disputes across outages. */
@NullMarked
package org.kingcobra.soak;

import org.jspecify.annotations.NullMarked;
