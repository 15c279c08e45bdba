package org.kingcobra.bft.internal.archive.backup;

import static org.kingcobra.bft.internal.archive.backup.DonorPool.ANSWER_TIMEOUT;
import static org.kingcobra.bft.internal.archive.backup.DonorPool.answers;
import static org.kingcobra.bft.internal.archive.backup.DonorPool.questions;

import com.google.common.base.CharMatcher;
import com.google.common.base.Stopwatch;
import com.google.common.base.Ticker;
import com.google.common.collect.Collections2;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.kingcobra.bft.admin.Backups;
import org.kingcobra.bft.internal.archive.backup.DonorPool.Unavailable;
import org.kingcobra.bft.internal.execution.breaker.Ruling;
import org.kingcobra.bft.internal.execution.breaker.Rulings;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.AskCheckpoint;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.NewestCheckpoint;
import org.kingcobra.bft.internal.util.wire.BackupRequest;
import org.kingcobra.bft.internal.util.wire.BackupResponse;
import org.kingcobra.bft.internal.util.wire.HeadProto;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.Digest;

/**
 * Copies a running group's state into a file.
 *
 * <p>The replicas are asked for a checkpoint that covers every acknowledged operation, so that any later release can open the
 * file. If they take none, the file holds the newest stable checkpoint and the decisions after it, which only their own release
 * replays. That happens in a group of release 1, and in one that cannot order.
 */
public final class BackupTaker {
    /** How long the last replicas may take after a quorum has answered. */
    private static final Duration GRACE = Duration.ofMillis(250);

    /** The wait for a checkpoint ends if the group makes no progress for this long. That exceeds the period of a replica's quota. */
    private static final Duration STALL_MAX = Duration.ofSeconds(20);

    private static final Duration CHECKPOINT_POLL = Duration.ofMillis(100);

    /** Sends requests to the replicas. */
    @FunctionalInterface
    public interface Donors {
        /** The future fails, or never completes, if the replica is out of reach. */
        CompletableFuture<BackupResponse> ask(int replica, BackupRequest.Builder request);

        /** The clock by which their answers are timed. */
        default Ticker ticker() {
            return Ticker.systemTicker();
        }

        /** Lets time pass on that clock, before they are asked again. */
        default void pause(Duration duration) throws InterruptedException {
            Thread.sleep(duration.toMillis());
        }
    }

    private final Donors donors;
    private final DonorPool pool;

    private GroupRecord group;
    private Optional<Digest> historyId;

    /** No operation that was acknowledged before the call is in a later batch (rule 15). */
    private long target = Long.MAX_VALUE;

    private boolean hasTail;

    /** The history is the only one to accept, if the caller knows it. */
    public BackupTaker(GroupRecord group, Optional<Digest> historyId, Donors donors, long bytesPerSecond) {
        this.group = group;
        this.historyId = historyId;
        this.donors = donors;
        this.pool = new DonorPool(donors, bytesPerSecond);
    }

    /**
     * Writes the file, or leaves none.
     *
     * @param timeout how long it retries after the first attempt has failed
     */
    public Backups.Backup take(Path file, Duration timeout) throws IOException, InterruptedException {
        Stopwatch failing = Stopwatch.createUnstarted(donors.ticker());
        while (true) {
            try {
                return attempt(file);
            } catch (Unavailable e) {
                if (!failing.isRunning()) {
                    failing.start();
                }
                if (failing.elapsed().compareTo(timeout) >= 0) {
                    throw e;
                }
                donors.pause(GRACE);
            }
        }
    }

    /** After {@link #take}: whether the file has batches after its checkpoint. */
    public boolean hasTail() {
        return hasTail;
    }

    /** Polls until a stable checkpoint covers the target, as long as a correct replica works on one. */
    private List<BackupResponse> awaitCheckpoint(List<BackupResponse> first) throws IOException, InterruptedException {
        List<BackupResponse> responses = first;
        Stopwatch stalled = Stopwatch.createStarted(donors.ticker());
        long reached = 0;
        while (!isCovered(responses) && stalled.elapsed().compareTo(STALL_MAX) < 0) {
            int oneCorrect = group.chain().newest().size().oneCorrect();
            long[] sequences = responses.stream()
                    .filter(BackupResponse::getTakesCheckpoints)
                    .mapToLong(each -> each.getHead().getSequence())
                    .sorted()
                    .toArray();
            if (sequences.length < oneCorrect) {
                break;
            }
            // Batches after the next checkpoint are no progress, because a split group orders them without ever
            // agreeing on it.
            long interval = group.rules().checkpointInterval();
            long vouched = Math.min(sequences[sequences.length - oneCorrect], (target / interval + 1) * interval);
            if (vouched > reached) {
                reached = vouched;
                stalled.reset().start();
            }
            donors.pause(CHECKPOINT_POLL);
            try {
                responses = poll(GRACE);
            } catch (Unavailable e) {
                // The next poll may have a quorum again. Otherwise the last one's checkpoint and decisions serve.
            }
        }
        return responses;
    }

    private boolean isCovered(List<BackupResponse> responses) throws Unavailable {
        return newestCheckpoint(responses).map(Certificate::sequence).orElse(0L) >= target;
    }

    private Backups.Backup attempt(Path file) throws IOException, InterruptedException {
        List<BackupResponse> responses = awaitCheckpoint(poll(target == Long.MAX_VALUE ? GRACE : ANSWER_TIMEOUT));
        Optional<Certificate> checkpoint = newestCheckpoint(responses);
        List<HeadProto> heads = responses.stream()
                .map(BackupResponse::getHead)
                .filter(head -> head.getChainHead().size() == Digest.BYTES)
                .toList();
        try (BackupFile.Writer out = new BackupFile.Writer(file, group, historyId.orElseThrow(), heads)) {
            long last = checkpoint.map(Certificate::sequence).orElse(0L);
            hasTail = last < target;
            while (last < target) {
                for (Message.Decided decided : decisionsAfter(last)) {
                    out.decision(decided);
                    last++;
                }
            }
            for (Ruling.Signed signed : rulingsIn(responses)) {
                out.ruling(signed);
            }
            if (checkpoint.isPresent()) {
                copyState(checkpoint.get(), out);
            }
            return new Backups.Backup(group.genesis().groupId(), historyId.orElseThrow(), last, out.finish());
        }
    }

    /** A batch that was answered before the call has its rulings at one correct replica of the quorum, or is in its checkpoint. */
    private List<Ruling.Signed> rulingsIn(List<BackupResponse> responses) {
        Rulings valid = new Rulings(List.of());
        responses.stream()
                .flatMap(response -> response.getRulingsList().stream())
                .flatMap(bytes -> Ruling.Signed.decode(bytes).stream())
                .forEach(signed -> valid.addIfNews(signed, historyId.orElseThrow(), group.chain()));
        return valid.after(0);
    }

    /**
     * Asks all voters for their progress, and returns the responses of a quorum or more.
     *
     * @param grace how long the others may take. After a failed attempt all are heard, because a faulty one may have set a target
     *     that is never reached
     */
    private List<BackupResponse> poll(Duration grace) throws IOException, InterruptedException {
        Configuration asked = group.chain().newest();
        int quorum = asked.size().quorum();
        Map<Integer, BackupResponse> byDonor = askAll(asked, grace);
        Collection<BackupResponse> responses = byDonor.values();
        List<String> refusals = responses.stream()
                .map(BackupResponse::getRefusal)
                .filter(refusal -> !refusal.isEmpty())
                .toList();
        // Up to 2f replicas may not know yet that the key has joined the authority.
        if (refusals.size() >= asked.size().responsive()) {
            throw new IOException("the replicas refuse the backup: "
                    + CharMatcher.inRange(' ', '~').retainFrom(refusals.getFirst()));
        }
        group = group.knowing(Collections2.transform(responses, BackupResponse::getLinks));
        long newest = group.chain().newest().number();
        responses.removeIf(each ->
                !each.hasMark() || Membership.configurationOf(each.getMark().getMembership()) != newest);
        Optional<ByteString> history = agreed(responses, BackupResponse::getHistory, quorum);
        historyId = historyId.or(() -> history.map(Digest::new));
        responses.removeIf(each -> !historyId.map(Digest::bytes).equals(Optional.of(each.getHistory())));
        if (newest != asked.number() || responses.size() < quorum) {
            throw new Unavailable("a backup needs " + quorum
                    + " replicas that have a quorum and vote in one history, but only " + responses.size()
                    + " do. Run 'kingcobra status'. Without a quorum, 'kingcobra backup --from FOLDER --out FILE' converts a replica's"
                    + " folder for 'kingcobra recover'");
        }
        var services =
                agreed(responses, BackupResponse::getServicesList, asked.size().oneCorrect());
        group = group.with(group.chain(), services.orElse(List.of()));
        pool.use(byDonor.keySet());
        LongStream accepted =
                responses.stream().mapToLong(each -> each.getMark().getAccepted());
        target = Math.min(target, accepted.sorted().toArray()[quorum - 1]);
        return List.copyOf(responses);
    }

    private Map<Integer, BackupResponse> askAll(Configuration configuration, Duration grace)
            throws InterruptedException {
        Map<Integer, BackupResponse> responses = new ConcurrentHashMap<>();
        CountDownLatch quorum = new CountDownLatch(configuration.size().quorum());
        CountDownLatch all = new CountDownLatch(configuration.size().n());
        var request = questions(Stream.of(new AskCheckpoint()))
                .setConfiguration(configuration.number())
                .setCheckpointAt(target == Long.MAX_VALUE ? 0 : target);
        for (int voter : configuration.voters()) {
            var _ = donors.ask(voter, request).whenComplete((response, failure) -> {
                if (response != null) {
                    responses.put(voter, response);
                }
                quorum.countDown();
                all.countDown();
            });
        }
        var unusedQuorum = quorum.await(ANSWER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        var unusedAll = all.await(grace.toMillis(), TimeUnit.MILLISECONDS);
        return new TreeMap<>(responses);
    }

    /** The value that at least {@code count} responses share. */
    private static <T> Optional<T> agreed(
            Collection<BackupResponse> responses, Function<BackupResponse, T> field, int count) {
        List<T> values = responses.stream().map(field).toList();
        return values.stream()
                .filter(value -> Collections.frequency(values, value) >= count)
                .findFirst();
    }

    /** Empty if the group has no stable checkpoint yet. A new configuration soon has one of its own, which is then awaited. */
    private Optional<Certificate> newestCheckpoint(List<BackupResponse> responses) throws Unavailable {
        Optional<Certificate> newest = responses.stream()
                .flatMap(response -> answers(response, NewestCheckpoint.class))
                .flatMap(answer -> answer.certificate().stream())
                .filter(certificate -> isCertified(certificate, SignedKind.CHECKPOINT))
                .max(Comparator.comparingLong(Certificate::sequence));
        if (newest.isEmpty() && group.chain().newest().number() > 0) {
            throw new Unavailable(
                    "the group has no checkpoint of its newest configuration yet: try again when 'kingcobra status' shows it ready");
        }
        return newest;
    }

    /** Only the newest configuration counts, because retired keys may have leaked. */
    private boolean isCertified(Certificate certificate, SignedKind kind) {
        return StoredHistory.configurationOf(certificate)
                        == group.chain().newest().number()
                && StoredHistory.isCertified(certificate, kind, group.chain(), historyId.orElseThrow());
    }

    /** At least one decision, and none beyond the target. */
    private List<Message.Decided> decisionsAfter(long last) throws IOException, InterruptedException {
        long first = last + 1;
        return pool.fetch(
                "batch " + first,
                BackupRequest.newBuilder().setDecisionsAfter(last),
                response -> response.getDecisionsList().stream().flatMap(each -> BackupFile.decided(each).stream()),
                (i, decided) -> first + i <= target
                        && decided.certificate().sequence() == first + i
                        && isCertified(decided.certificate(), SignedKind.ACCEPT));
    }

    private void copyState(Certificate checkpoint, BackupFile.Writer out) throws IOException, InterruptedException {
        DonorPool.Listing state = pool.list(checkpoint);
        out.checkpoint(checkpoint, state.summary());
        pool.copyChunks(checkpoint.sequence(), 0, state.digests(), out::page);
    }
}
