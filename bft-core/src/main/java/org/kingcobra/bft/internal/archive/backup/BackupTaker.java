package org.kingcobra.bft.internal.archive.backup;

import com.google.common.base.CharMatcher;
import com.google.common.base.Stopwatch;
import com.google.common.base.Ticker;
import com.google.common.util.concurrent.RateLimiter;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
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
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.admin.Backups;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.storage.transfer.Manifest;
import org.kingcobra.bft.internal.storage.transfer.TransferCodec;
import org.kingcobra.bft.internal.storage.transfer.TransferMessage;
import org.kingcobra.bft.internal.util.wire.BackupRequest;
import org.kingcobra.bft.internal.util.wire.BackupResponse;
import org.kingcobra.bft.internal.util.wire.HeadProto;
import org.kingcobra.bft.internal.util.wire.ServiceRecordProto;
import org.kingcobra.bft.internal.util.wire.StateSummary;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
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

    /** One attempt has failed for a reason that may be temporary. */
    private static final class Unavailable extends Exception {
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
                    throw new IOException(e.getMessage(), e);
                }
                donors.pause(GRACE);
            }
        }
    }

    private Backups.Backup attempt(Path file) throws IOException, InterruptedException, Unavailable {
        List<BackupResponse> responses = poll();
        Optional<Certificate> checkpoint = newestCheckpoint(responses);
        List<HeadProto> heads = responses.stream()
                .map(BackupResponse::getHead)
                .filter(head -> head.getChainHead().size() == Digest.BYTES)
                .toList();
        Digest certified = historyId.orElseThrow();
        try (BackupFile.Writer out = new BackupFile.Writer(file, group, certified, heads)) {
            long sequence = copyDecisions(checkpoint.map(Certificate::sequence).orElse(0L), out);
            if (checkpoint.isPresent()) {
                copyState(checkpoint.get(), out);
            }
            return new Backups.Backup(group.genesis().groupId(), certified, sequence, out.finish());
        }
    }

    /** Asks all voters for their progress, and returns the responses of a quorum or more. */
    private List<BackupResponse> poll() throws IOException, InterruptedException, Unavailable {
        Configuration asked = group.chain().newest();
        Map<Integer, BackupResponse> responses = askAll(asked);
        List<String> refusals = responses.values().stream()
                .map(BackupResponse::getRefusal)
                .filter(refusal -> !refusal.isEmpty())
                .toList();
        // Up to 2f replicas may not know yet that the key has joined the authority.
        if (refusals.size() >= asked.size().responsive()) {
            throw new IOException("the replicas refuse the backup: "
                    + CharMatcher.inRange(' ', '~').retainFrom(refusals.get(0)));
        }
        ConfigurationChain chain = group.chain();
        for (BackupResponse response : responses.values()) {
            chain = chain.extendedBy(response.getLinks(), Ed25519.fastest());
        }
        long configuration = chain.newest().number();
        responses
                .values()
                .removeIf(response -> !response.hasMark()
                        || Membership.configurationOf(response.getMark().getMembership()) != configuration);
        historyId = historyId.or(() -> agreed(
                        responses.values(),
                        BackupResponse::getHistory,
                        asked.size().quorum())
                .map(Digest::new));
        responses
                .values()
                .removeIf(response -> !historyId.map(Digest::bytes).equals(Optional.of(response.getHistory())));
        List<ServiceRecordProto> services = agreed(
                        responses.values(),
                        BackupResponse::getServicesList,
                        asked.size().oneCorrect())
                .orElse(List.of());
        group = group.with(chain, services);
        if (configuration != asked.number() || responses.size() < asked.size().quorum()) {
            throw new Unavailable(
                    "a backup needs " + asked.size().quorum()
                            + " replicas that have a quorum and vote in one history, but only " + responses.size()
                            + " do. Run 'kingcobra status'. Without a quorum, 'kingcobra backup --from' converts a replica's folder for 'kingcobra recover'");
        }
        waitedNanos.clear();
        responses.keySet().forEach(replica -> waitedNanos.put(replica, 0L));
        long bound = responses.values().stream()
                .mapToLong(response -> response.getMark().getAccepted())
                .sorted()
                .toArray()[asked.size().quorum() - 1];
        target = Math.min(target, bound);
        return List.copyOf(responses.values());
    }

    private Map<Integer, BackupResponse> askAll(Configuration configuration) throws InterruptedException {
        Map<Integer, BackupResponse> responses = new ConcurrentHashMap<>();
        CountDownLatch quorum = new CountDownLatch(configuration.size().quorum());
        CountDownLatch all = new CountDownLatch(configuration.size().n());
        for (int voter : configuration.voters()) {
            var unused = donors.ask(
                            voter,
                            questions(Stream.of(new TransferMessage.AskCheckpoint()))
                                    .setConfiguration(configuration.number()))
                    .whenComplete((response, failure) -> {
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
                .flatMap(response -> answers(response, TransferMessage.NewestCheckpoint.class))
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
        long membership = certificate.slot().membership();
        return Membership.configurationOf(membership) == group.chain().newest().number()
                && certificate.isValid(
                        Membership.first(group.chain(), Ed25519.fastest())
                                .inHistory(historyId.orElseThrow())
                                .numbered(membership),
                        kind);
    }

    /** Returns the last batch in the backup. */
    private long copyDecisions(long checkpoint, BackupFile.Writer out)
            throws IOException, InterruptedException, Unavailable {
        long last = checkpoint;
        while (last < target) {
            long after = last;
            for (Message.Decided decided : fetch(
                    "batch " + (after + 1),
                    BackupRequest.newBuilder().setDecisionsAfter(after),
                    response -> decisions(response, after))) {
                out.decision(decided);
                last++;
            }
        }
        return last;
    }

    private List<Message.Decided> decisions(BackupResponse response, long after) {
        List<Message.Decided> valid = new ArrayList<>();
        for (ByteString encoded : response.getDecisionsList()) {
            long next = after + valid.size() + 1;
            Optional<Message.Decided> decided = BackupFile.decided(encoded)
                    .filter(found -> next <= target
                            && found.certificate().sequence() == next
                            && found.certificate().digest().equals(found.batch().digest())
                            && isCertified(found.certificate(), SignedKind.ACCEPT));
            if (decided.isEmpty()) {
                break;
            }
            valid.add(decided.get());
        }
        return valid;
    }

    private void copyState(Certificate checkpoint, BackupFile.Writer out)
            throws IOException, InterruptedException, Unavailable {
        long sequence = checkpoint.sequence();
        Manifest manifest = fetch(
                        "the state of batch " + sequence,
                        questions(Stream.of(new TransferMessage.AskManifest(sequence))),
                        response -> answers(response, TransferMessage.FoundManifest.class)
                                .map(TransferMessage.FoundManifest::manifest)
                                .filter(found -> found.digest().equals(checkpoint.digest()))
                                .toList())
                .get(0);
        StateSummary summary = StateSummary.parseFrom(manifest.summary());
        if (summary.getSpacesCount() == 0) {
            throw new IOException("a service failed to write its snapshot at batch " + sequence
                    + ": read a replica's log, and fix the service");
        }
        List<Digest> digests = pageDigests(sequence, manifest);
        out.checkpoint(checkpoint, manifest.summary());
        int index = 0;
        while (index < digests.size()) {
            for (ByteString page : chunks(sequence, index, digests.subList(index, digests.size()))) {
                out.page(page);
                index++;
            }
        }
    }

    /** A large state has index chunks after its pages, and its manifest holds only their digests. */
    private List<Digest> pageDigests(long sequence, Manifest manifest) throws InterruptedException, Unavailable {
        List<Digest> top = manifest.digests();
        if (top.size() == manifest.pages()) {
            return top;
        }
        List<Digest> digests = new ArrayList<>();
        int index = 0;
        while (index < top.size()) {
            for (ByteString chunk : chunks(sequence, manifest.pages() + index, top.subList(index, top.size()))) {
                index++;
                for (int at = 0; at < chunk.size(); at += Digest.BYTES) {
                    digests.add(new Digest(ByteString.copyFrom(
                            chunk.substring(at, at + Digest.BYTES).toByteArray())));
                }
            }
        }
        return digests;
    }

    /** At least one chunk from {@code first} on, each with the expected digest. */
    private List<ByteString> chunks(long sequence, int first, List<Digest> expected)
            throws InterruptedException, Unavailable {
        int count = Math.min(CHUNKS_PER_REQUEST, expected.size());
        return fetch(
                "chunk " + first + " of the state of batch " + sequence,
                questions(IntStream.range(first, first + count)
                        .mapToObj(index -> new TransferMessage.AskChunk(sequence, index))),
                response -> {
                    List<ByteString> given = answers(response, TransferMessage.FoundChunk.class)
                            .map(TransferMessage.FoundChunk::bytes)
                            .limit(count)
                            .toList();
                    int valid = 0;
                    while (valid < given.size() && Digest.of(given.get(valid)).equals(expected.get(valid))) {
                        valid++;
                    }
                    return given.subList(0, valid);
                });
    }

    /**
     * Asks one donor after the other until a response holds something valid.
     *
     * @param valid the pieces of a response that verify
     */
    private <T> List<T> fetch(String piece, BackupRequest.Builder request, Function<BackupResponse, List<T>> valid)
            throws InterruptedException, Unavailable {
        for (int round = 0; round < ROUNDS; round++) {
            donors.pause(round == 0 ? Duration.ZERO : PAUSE);
            for (int donor : waitedNanos.entrySet().stream()
                    .sorted(Map.Entry.comparingByValue())
                    .map(Map.Entry::getKey)
                    .toList()) {
                long startNanos = donors.ticker().read();
                BackupResponse response = await(donors.ask(donor, request));
                waitedNanos.merge(donor, donors.ticker().read() - startNanos, Long::sum);
                List<T> pieces = valid.apply(response);
                if (!pieces.isEmpty()) {
                    var unused = bytes.acquire(response.getSerializedSize());
                    return pieces;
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
