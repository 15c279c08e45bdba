/**
 * Services as users write them, each with four ordinary bugs. They measure how many bugs a {@code @SimTest} finds with
 * its default settings, so their tests have no generator and no hint for the search.
 */
@NullMarked
package org.kingcobra.workload.samples;

import org.jspecify.annotations.NullMarked;
