package org.kingcobra.bft.internal.archive.backup;

import com.google.common.base.CharMatcher;
import com.google.common.base.Stopwatch;
import com.google.common.base.Ticker;
import com.google.common.collect.Collections2;
import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import com.google.common.util.concurrent.RateLimiter;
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
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.kingcobra.bft.admin.Backups;
import org.kingcobra.bft.internal.execution.breaker.Ruling;
import org.kingcobra.bft.internal.execution.breaker.Rulings;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.storage.transfer.Manifest;
import org.kingcobra.bft.internal.storage.transfer.TransferCodec;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.AskCheckpoint;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.AskChunk;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.AskManifest;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.FoundChunk;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.FoundManifest;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.NewestCheckpoint;
import org.kingcobra.bft.internal.util.wire.BackupRequest;
import org.kingcobra.bft.internal.util.wire.BackupResponse;
import org.kingcobra.bft.internal.util.wire.HeadProto;
import org.kingcobra.bft.internal.util.wire.StateSummary;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.model.Digest;

/**
 * Copies a running group's state into a file: the newest stable checkpoint, and the decisions after it.
 * It verifies each piece against a quorum's certificate as it arrives, so any replica may give any piece. It holds one
 * response in memory at a time.
 */
public final class BackupTaker {
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);

    /** How long the last replicas may take after a quorum has answered. */
    private static final Duration GRACE = Duration.ofMillis(250);

    /** The pause before all replicas are asked again. */
    private static final Duration PAUSE = Duration.ofMillis(500);

    /** Their pauses last twice as long as the period of a replica's quota, so that a large backup survives a used-up quota. */
    private static final int ROUNDS = 5;

    private static final int CHUNKS_PER_REQUEST = 16;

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

    private interface ChunkSink {
        void accept(ByteString chunk) throws IOException;
    }

    /** One attempt has failed for a reason that may be temporary. */
    private static final class Unavailable extends IOException {
        Unavailable(String reason) {
            super(reason);
        }
    }

    private final Donors donors;
    private final RateLimiter bytes;

    /** How long each donor has kept this backup waiting. The one with the least is asked next, so a slow one costs its share. */
    private final Map<Integer, Long> waitedNanos = new TreeMap<>();

    private GroupRecord group;
    private Optional<Digest> historyId;

    /** No operation that was acknowledged before the call is in a later batch (rule 15). */
    private long target = Long.MAX_VALUE;

    /** The history is the only one to accept, if the caller knows it. */
    public BackupTaker(GroupRecord group, Optional<Digest> historyId, Donors donors, long bytesPerSecond) {
        this.group = group;
        this.historyId = historyId;
        this.donors = donors;
        this.bytes = RateLimiter.create((double) bytesPerSecond);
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

    private Backups.Backup attempt(Path file) throws IOException, InterruptedException {
        List<BackupResponse> responses = poll();
        Optional<Certificate> checkpoint = newestCheckpoint(responses);
        List<HeadProto> heads = responses.stream()
                .map(BackupResponse::getHead)
                .filter(head -> head.getChainHead().size() == Digest.BYTES)
                .toList();
        try (BackupFile.Writer out = new BackupFile.Writer(file, group, historyId.orElseThrow(), heads)) {
            long last = checkpoint.map(Certificate::sequence).orElse(0L);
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

    /** Asks all voters for their progress, and returns the responses of a quorum or more. */
    private List<BackupResponse> poll() throws IOException, InterruptedException {
        Configuration asked = group.chain().newest();
        int quorum = asked.size().quorum();
        Map<Integer, BackupResponse> byDonor = askAll(asked);
        Collection<BackupResponse> responses = byDonor.values();
        List<String> refusals = responses.stream()
                .map(BackupResponse::getRefusal)
                .filter(refusal -> !refusal.isEmpty())
                .toList();
        // Up to 2f replicas may not know yet that the key has joined the authority.
        if (refusals.size() >= asked.size().responsive()) {
            throw new IOException("the replicas refuse the backup: "
                    + CharMatcher.inRange(' ', '~').retainFrom(refusals.get(0)));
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
                    + " do. Run 'kingcobra status'. Without a quorum, 'kingcobra backup --from' converts a replica's"
                    + " folder for 'kingcobra recover'");
        }
        var services =
                agreed(responses, BackupResponse::getServicesList, asked.size().oneCorrect());
        group = group.with(group.chain(), services.orElse(List.of()));
        waitedNanos.clear();
        byDonor.keySet().forEach(replica -> waitedNanos.put(replica, 0L));
        LongStream accepted =
                responses.stream().mapToLong(each -> each.getMark().getAccepted());
        target = Math.min(target, accepted.sorted().toArray()[quorum - 1]);
        return List.copyOf(responses);
    }

    private Map<Integer, BackupResponse> askAll(Configuration configuration) throws InterruptedException {
        Map<Integer, BackupResponse> responses = new ConcurrentHashMap<>();
        CountDownLatch quorum = new CountDownLatch(configuration.size().quorum());
        CountDownLatch all = new CountDownLatch(configuration.size().n());
        var request = questions(Stream.of(new AskCheckpoint())).setConfiguration(configuration.number());
        for (int voter : configuration.voters()) {
            var unused = donors.ask(voter, request).whenComplete((response, failure) -> {
                if (response != null) {
                    responses.put(voter, response);
                }
                quorum.countDown();
                all.countDown();
            });
        }
        var unusedQuorum = quorum.await(ANSWER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        // After a failed attempt all replicas are heard, because a faulty one may have set a target that is never
        // reached.
        var unusedAll =
                all.await((target == Long.MAX_VALUE ? GRACE : ANSWER_TIMEOUT).toMillis(), TimeUnit.MILLISECONDS);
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
        return fetch(
                "batch " + first,
                BackupRequest.newBuilder().setDecisionsAfter(last),
                response -> response.getDecisionsList().stream().flatMap(each -> BackupFile.decided(each).stream()),
                (i, decided) -> first + i <= target
                        && decided.certificate().sequence() == first + i
                        && isCertified(decided.certificate(), SignedKind.ACCEPT));
    }

    private void copyState(Certificate checkpoint, BackupFile.Writer out) throws IOException, InterruptedException {
        long sequence = checkpoint.sequence();
        List<Manifest> manifests = fetch(
                "the state of batch " + sequence,
                questions(Stream.of(new AskManifest(sequence))),
                response -> answers(response, FoundManifest.class).map(FoundManifest::manifest),
                (i, found) -> found.digest().equals(checkpoint.digest()));
        Manifest manifest = manifests.get(0);
        if (StateSummary.parseFrom(manifest.summary()).getSpacesCount() == 0) {
            throw new IOException("a service failed to write its snapshot at batch " + sequence
                    + ": read a replica's log, and fix the service");
        }
        ByteString digests = ByteString.copyFrom(Lists.transform(manifest.digests(), Digest::bytes));
        // A large state has index chunks after its pages. They hold the pages' digests, and the manifest holds theirs.
        if (manifest.digests().size() < manifest.pages()) {
            ByteString.Output index = ByteString.newOutput(); // A chunk would keep its whole response in memory.
            copyChunks(sequence, manifest.pages(), digests, chunk -> chunk.writeTo(index));
            digests = index.toByteString();
        }
        out.checkpoint(checkpoint, manifest.summary());
        copyChunks(sequence, 0, digests, out::page);
    }

    /** Passes on one chunk for each of the concatenated digests, beginning with the chunk {@code first}. */
    private void copyChunks(long sequence, int first, ByteString digests, ChunkSink out)
            throws IOException, InterruptedException {
        int end = first + digests.size() / Digest.BYTES;
        for (int next = first; next < end; ) {
            ByteString expected = digests.substring((next - first) * Digest.BYTES);
            IntStream wanted = IntStream.range(next, end).limit(CHUNKS_PER_REQUEST);
            for (ByteString chunk : fetch(
                    "chunk " + next + " of the state of batch " + sequence,
                    questions(wanted.mapToObj(index -> new AskChunk(sequence, index))),
                    response -> answers(response, FoundChunk.class).map(FoundChunk::bytes),
                    (i, found) -> expected.substring(i * Digest.BYTES)
                            .startsWith(Digest.of(found).bytes()))) {
                out.accept(chunk);
                next++;
            }
        }
    }

    /**
     * Asks one donor after the other until a response begins with a valid piece. Returns its pieces up to the first false one.
     *
     * @param isValid whether a piece verifies at this position of the response
     */
    private <T> List<T> fetch(
            String piece,
            BackupRequest.Builder request,
            Function<BackupResponse, Stream<T>> pieces,
            BiPredicate<Integer, T> isValid)
            throws IOException, InterruptedException {
        for (int round = 0; round < ROUNDS; round++) {
            donors.pause(round == 0 ? Duration.ZERO : PAUSE);
            for (int donor : waitedNanos.entrySet().stream()
                    .sorted(Map.Entry.comparingByValue())
                    .map(Map.Entry::getKey)
                    .toList()) {
                long startNanos = donors.ticker().read();
                BackupResponse response = await(donors.ask(donor, request));
                waitedNanos.merge(donor, donors.ticker().read() - startNanos, Long::sum);
                List<T> valid = Streams.mapWithIndex(pieces.apply(response), (each, i) -> Map.entry((int) i, each))
                        .takeWhile(each -> isValid.test(each.getKey(), each.getValue()))
                        .map(Map.Entry::getValue)
                        .toList();
                if (!valid.isEmpty()) {
                    var unused = bytes.acquire(response.getSerializedSize());
                    return valid;
                }
                waitedNanos.merge(donor, PAUSE.toNanos(), Long::sum);
            }
        }
        throw new Unavailable("no replica can provide " + piece + ": run 'kingcobra status', and try again");
    }

    /** A donor that fails or is late has given an empty response. */
    private static BackupResponse await(CompletableFuture<BackupResponse> response) throws InterruptedException {
        try {
            return response.get(ANSWER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return BackupResponse.getDefaultInstance();
        }
    }

    private static BackupRequest.Builder questions(Stream<TransferMessage> questions) {
        return BackupRequest.newBuilder()
                .addAllQuestions(questions.map(TransferCodec::encode).toList());
    }

    private static <M extends TransferMessage> Stream<M> answers(BackupResponse response, Class<M> type) {
        return response.getAnswersList().stream()
                .flatMap(answer -> TransferCodec.decode(answer).stream())
                .filter(type::isInstance)
                .map(type::cast);
    }
}
