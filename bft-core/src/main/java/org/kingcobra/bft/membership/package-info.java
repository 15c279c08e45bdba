/**
 * The members of a group, and the signed chain of configurations from its genesis (docs/explanation/reconfiguration.md).
 *
 * <p>Stability: <b>stable</b>.
 */
@NullMarked
package org.kingcobra.bft.membership;

import org.jspecify.annotations.NullMarked;
