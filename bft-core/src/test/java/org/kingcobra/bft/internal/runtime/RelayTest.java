package org.kingcobra.bft.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.request.EnvelopeSigner;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.util.CallScope;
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
    @Timeout(60)
    void waitingThreadsHoldTheCallsOfTheirKeyUntilTheyEnd() throws InterruptedException {
        FakeGroup group = new FakeGroup();
        ClientOptions patient =
                ClientOptions.DEFAULT.withTimeout(Duration.ofMinutes(5)).withRetryInterval(Duration.ofMinutes(1));
        Relay relay = group.client(patient, Identities.wellKnown("relay"), new HeapShares.MemoryBudget(1 << 20))
                .relay();
        EnvelopeSigner signer = new EnvelopeSigner(group.genesis().groupId(), Identities.wellKnown("caller"));
        int most = Relay.ENVELOPES_PER_KEY_MAX;
        List<Envelope> envelopes = IntStream.rangeClosed(1, most + 1)
                .mapToObj(number -> signer.sign(number, 1, List.of(new RequestedOperation(1, ByteString.EMPTY))))
                .map(bytes -> relay.check(bytes).toOptional().orElseThrow())
                .toList();

        for (int round = 0; round < 2; round++) {
            ExecutorService threads = Executors.newCachedThreadPool();
            try {
                for (Envelope envelope : envelopes.subList(0, most)) {
                    var _ = threads.submit(() -> relay.send(envelope, CallScope.current()));
                }
                group.relayedCopies.acquire(4 * most);
                assertThrows(NotSentException.class, () -> relay.send(envelopes.get(most), CallScope.current()));
                assertThrows(Relay.DeclinedException.class, () -> relay.send(envelopes.get(0), CallScope.current()));
                assertEquals(0, group.relayedCopies.availablePermits());
            } finally {
                threads.shutdownNow();
                ClientWorkers.end(threads);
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
