/** The parts of typed services that their authors never see: the executor's view of a service, and sortable keys. */
@NullMarked
package org.kingcobra.bft.internal.typed;

import org.jspecify.annotations.NullMarked;
