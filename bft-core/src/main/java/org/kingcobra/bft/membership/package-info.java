/**
 * The members of a group, and the signed chain of configurations from its genesis (docs/explanation/reconfiguration.md).
 */
@NullMarked
package org.kingcobra.bft.membership;

import org.jspecify.annotations.NullMarked;
