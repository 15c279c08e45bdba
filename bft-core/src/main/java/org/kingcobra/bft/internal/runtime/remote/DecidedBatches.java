package org.kingcobra.bft.internal.runtime.remote;

import com.google.common.base.Stopwatch;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.util.wire.BackupRequest;
import org.kingcobra.bft.internal.util.wire.BackupResponse;
import org.kingcobra.bft.model.Identity;

/** Fetches one recent batch from a group's logs. That needs no agreement on results, so it also works after a split. */
public final class DecidedBatches {
    private static final long RETRY_MILLIS = 100;

    private DecidedBatches() {}

    /**
     * The batch that a quorum has decided; empty if no replica gives it in time.
     *
     * @param key of the authority or of a replica
     */
    public static Optional<Batch> fetch(GroupConfig config, Identity key, long sequence, Duration timeout)
            throws InterruptedException {
        try (ClientEndpoint links = ClientEndpoint.monitor(config, key)) {
            Stopwatch asking = Stopwatch.createStarted();
            for (int turn = 0; asking.elapsed().compareTo(timeout) < 0; turn++) {
                List<Integer> voters = links.configurations().newest().voters();
                BackupResponse response = links.askForBackup(
                                voters.get(turn % voters.size()),
                                BackupRequest.newBuilder().setDecisionsAfter(sequence - 1))
                        .completeOnTimeout(
                                BackupResponse.getDefaultInstance(), timeout.toMillis() / 2, TimeUnit.MILLISECONDS)
                        .join();
                Membership signers = Membership.first(links.configurations(), Ed25519.fastest())
                        .inHistory(config.historyId().orElseThrow());
                if (response.getDecisionsCount() > 0
                        && MessageCodec.decode(response.getDecisions(0)).orElse(null) instanceof Message.Decided decided
                        && decided.certificate().sequence() == sequence
                        && decided.certificate().digest().equals(decided.batch().digest())
                        && decided.certificate()
                                .isValid(
                                        signers.numbered(
                                                decided.certificate().slot().membership()),
                                        SignedKind.ACCEPT)) {
                    return Optional.of(decided.batch());
                }
                Thread.sleep(RETRY_MILLIS);
            }
            return Optional.empty();
        }
    }
}
