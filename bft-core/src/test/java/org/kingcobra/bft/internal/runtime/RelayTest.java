package org.kingcobra.bft.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

class RelayTest {
    private final Relay.Calls calls = new Relay.Calls();

    private int callsUntilRefused(String party, int keys) {
        ByteString account = ByteString.copyFromUtf8(party);
        for (int begun = 0; ; begun++) {
            try {
                calls.begin(
                        new ClientId(Digest.hasher()
                                .addSized(account)
                                .add(begun % keys)
                                .digest()
                                .bytes()),
                        account);
            } catch (NotSentException full) {
                return begun;
            }
        }
    }

    @Test
    void partiesWithManyKeysLeaveCallsForAnother() {
        assertEquals(
                List.of(128, 64, Relay.ENVELOPES_PER_KEY_MAX),
                List.of(callsUntilRefused("delta", 100), callsUntilRefused("echo", 100), callsUntilRefused("acme", 1)));
    }
}
