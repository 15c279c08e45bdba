package org.kingcobra.bench.compare;

import java.time.Duration;
import java.util.Optional;
import org.kingcobra.bft.ClientOptions;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.LedgerConfiguration;

/**
 * Builds options for whichever build of the library is on the class path. {@code bench --against} runs this package on
 * an older build, whose options may have other names, or take milliseconds. Those are called by reflection.
 */
final class PortableOptions {
    private PortableOptions() {}

    static ClientOptions oneOperationPerEnvelope(int inFlight, Duration timeout) {
        if (!ClientOptions.class.isRecord()) {
            return ClientOptions.DEFAULT
                    .withEnvelopesInFlight(inFlight)
                    .withEnvelopeOperations(1)
                    .withTimeout(timeout);
        }
        try {
            Object options = ClientOptions.class
                    .getMethod("withEnvelopes", int.class, int.class)
                    .invoke(ClientOptions.DEFAULT, inFlight, 1);
            Object retryMillis = ClientOptions.class.getMethod("retryMillis").invoke(options);
            return (ClientOptions) ClientOptions.class
                    .getMethod("withTimeouts", int.class, int.class)
                    .invoke(options, retryMillis, Math.toIntExact(timeout.toMillis()));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the other build has unknown client options", e);
        }
    }

    static LedgerConfiguration defaultLedger(ClientId mint, long supplyCap) {
        try {
            return (LedgerConfiguration) LedgerConfiguration.class
                    .getMethod("usual", ClientId.class, long.class)
                    .invoke(null, mint, supplyCap);
        } catch (NoSuchMethodException e) {
            return LedgerConfiguration.defaults(mint, supplyCap);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the other build has an unknown ledger configuration", e);
        }
    }

    static Optional<Duration> defaultLeaderTerm() {
        if (!EngineSettings.class.isRecord()) {
            return Optional.of(EngineSettings.DEFAULT.leaderTerm());
        }
        try {
            return Optional.of(Duration.ofMillis(
                    (Integer) EngineSettings.class.getMethod("leaderTermMillis").invoke(EngineSettings.DEFAULT)));
        } catch (ReflectiveOperationException e) {
            return Optional.empty(); // That build does not rotate leaders.
        }
    }

    static EngineSettings withLeaderTerm(Duration term) {
        if (!EngineSettings.class.isRecord()) {
            return EngineSettings.DEFAULT.withLeaderTerm(term);
        }
        try {
            return (EngineSettings) EngineSettings.class
                    .getMethod("withLeaderTermMillis", int.class)
                    .invoke(EngineSettings.DEFAULT, Math.toIntExact(term.toMillis()));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("the other build does not rotate leaders", e);
        }
    }
}
