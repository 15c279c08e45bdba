package org.kingcobra.bft.internal.archive.backup;

import com.google.common.collect.Lists;
import com.google.common.collect.Streams;
import com.google.common.util.concurrent.RateLimiter;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.storage.transfer.Manifest;
import org.kingcobra.bft.internal.storage.transfer.TransferCodec;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.AskChunk;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.AskManifest;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.FoundChunk;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage.FoundManifest;
import org.kingcobra.bft.internal.storage.wire.StateSummary;
import org.kingcobra.bft.internal.util.wire.BackupRequest;
import org.kingcobra.bft.internal.util.wire.BackupResponse;
import org.kingcobra.bft.model.Digest;

/**
 * Fetches pieces of a group's log and state from its replicas. It verifies each piece as it arrives, so any replica may give any
 * piece. It holds one response in memory at a time.
 */
final class DonorPool {
    static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);

    /** The pause before all replicas are asked again. */
    private static final Duration PAUSE = Duration.ofMillis(500);

    /** Their pauses last twice as long as the period of a replica's quota, so that a large backup survives a used-up quota. */
    private static final int ROUNDS = 5;

    private static final int CHUNKS_PER_REQUEST = 16;

    interface ChunkSink {
        void accept(ByteString chunk) throws IOException;
    }

    /** One attempt has failed for a reason that may be temporary. */
    static final class Unavailable extends IOException {
        Unavailable(String reason) {
            super(reason);
        }
    }

    /**
     * What a checkpoint's certificate proves about its state.
     *
     * @param digests those of all pages, concatenated
     */
    record Listing(ByteString summary, ByteString digests) {}

    private final BackupTaker.Donors donors;
    private final RateLimiter bytes;

    /** How long each donor has kept this pool waiting. The one with the least is asked next, so a slow one costs its share. */
    private final Map<Integer, Long> waitedNanos = new TreeMap<>();

    DonorPool(BackupTaker.Donors donors, long bytesPerSecond) {
        this.donors = donors;
        this.bytes = RateLimiter.create((double) bytesPerSecond);
    }

    /** Asks only these replicas from now on. */
    void use(Collection<Integer> replicas) {
        waitedNanos.clear();
        replicas.forEach(replica -> waitedNanos.put(replica, 0L));
    }

    Listing list(Certificate checkpoint) throws IOException, InterruptedException {
        long sequence = checkpoint.sequence();
        List<Manifest> manifests = fetch(
                "the state of batch " + sequence,
                questions(Stream.of(new AskManifest(sequence))),
                response -> answers(response, FoundManifest.class).map(FoundManifest::manifest),
                (i, found) -> found.digest().equals(checkpoint.digest()));
        Manifest manifest = manifests.getFirst();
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
        return new Listing(manifest.summary(), digests);
    }

    /** Passes on one chunk for each of the concatenated digests, beginning with the chunk {@code first}. */
    void copyChunks(long sequence, int first, ByteString digests, ChunkSink out)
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
    <T> List<T> fetch(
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
                    var _ = bytes.acquire(response.getSerializedSize());
                    return valid;
                }
                waitedNanos.merge(donor, PAUSE.toNanos(), Long::sum);
            }
        }
        throw new Unavailable("no replica can provide " + piece + ": run 'kingcobra status', and try again");
    }

    /** A donor that fails or is late has given an empty response. */
    static BackupResponse await(CompletableFuture<BackupResponse> response) throws InterruptedException {
        try {
            return response.get(ANSWER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return BackupResponse.getDefaultInstance();
        }
    }

    static BackupRequest.Builder questions(Stream<TransferMessage> questions) {
        return BackupRequest.newBuilder()
                .addAllQuestions(questions.map(TransferCodec::encode).toList());
    }

    static <M extends TransferMessage> Stream<M> answers(BackupResponse response, Class<M> type) {
        return response.getAnswersList().stream()
                .flatMap(answer -> TransferCodec.decode(answer).stream())
                .filter(type::isInstance)
                .map(type::cast);
    }
}
