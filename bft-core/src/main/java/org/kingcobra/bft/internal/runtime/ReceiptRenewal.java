package org.kingcobra.bft.internal.runtime;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bft.internal.archive.history.OldReceipt;

/** Asks all voters to sign a receipt's batch again. A replica that is busy answers as one that lacks the batch, so each is asked a few times. */
final class ReceiptRenewal {
    private static final int ROUNDS = 8;
    private static final long PAUSE_MILLIS = 200;

    private ReceiptRenewal() {}

    static Optional<ByteString> renew(ByteString file, GroupAccess group, long deadlineMicros)
            throws InterruptedException {
        OldReceipt old = OldReceipt.read(file, group.configurations()).match(valid -> valid, reason -> {
            throw new IllegalArgumentException("the receipt is invalid, because " + reason);
        });
        Map<Integer, ByteString> signatures = new ConcurrentHashMap<>();
        for (int round = 0; round < ROUNDS; round++) {
            long roundMillis = Math.max(0, TimeUnit.MICROSECONDS.toMillis(deadlineMicros - ClientWorkers.nowMicros()))
                    / (ROUNDS - round);
            long pauseMillis = round == 0 ? 0 : Math.min(PAUSE_MILLIS, roundMillis / 2);
            Thread.sleep(pauseMillis);
            List<Integer> asked = group.configurations().newest().voters().stream()
                    .filter(voter ->
                            signatures.getOrDefault(voter, ByteString.EMPTY).isEmpty())
                    .toList();
            Semaphore answers = new Semaphore(0);
            for (int voter : asked) {
                var _ = group.attest(voter, old.head())
                        .completeOnTimeout(ByteString.EMPTY, roundMillis - pauseMillis, TimeUnit.MILLISECONDS)
                        .thenAccept(signature -> {
                            signatures.put(voter, signature);
                            answers.release();
                        });
            }
            for (int i = 0; i < asked.size(); i++) {
                answers.acquire();
                Optional<ByteString> renewed = old.signedBy(signatures, group.configurations());
                if (renewed.isPresent()) {
                    return renewed;
                }
            }
        }
        return Optional.empty();
    }
}
