package org.kingcobra.sim.internal.kernel;

import com.google.protobuf.ByteString;
import java.util.function.UnaryOperator;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;

/** An identity that signs with any function, for example with another key in order to pose as a victim. */
public record DelegatingIdentity(ClientId id, UnaryOperator<ByteString> signer) implements Identity {
    @Override
    public ByteString sign(ByteString message) {
        return signer.apply(message);
    }
}
