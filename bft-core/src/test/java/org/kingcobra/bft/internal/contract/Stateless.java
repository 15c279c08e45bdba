package org.kingcobra.bft.internal.contract;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.StateMachine;

/** A state machine with nothing to save. */
public interface Stateless extends StateMachine {
    @Override
    default ByteString snapshot() {
        return ByteString.EMPTY;
    }

    @Override
    default void restore(ByteString snapshot) {}
}
