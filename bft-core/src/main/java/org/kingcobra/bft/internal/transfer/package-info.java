/**
 * State transfer: a replica that lags far, has lost its state or has diverged fetches a checkpoint's state from its
 * peers. It is a pure step beside the ordering protocol (Bessani et al., USENIX ATC 2013; docs/explanation/protocol.md, rule 14).
 * Open {@link org.kingcobra.bft.internal.transfer.StateTransfer} first.
 */
@NullMarked
package org.kingcobra.bft.internal.transfer;

import org.jspecify.annotations.NullMarked;
