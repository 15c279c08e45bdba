package org.kingcobra.bft.internal.storage.transfer;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.PageStore;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.GroupSize;

/**
 * The state transfer protocol at one replica, which both downloads snapshots and serves them to peers.
 *
 * <p>A replica that cannot catch up from its peers' logs asks for their checkpoints, and selects the highest among a
 * quorum's answers. It downloads that snapshot in chunks from all peers, and verifies each chunk against the digest
 * that a quorum has signed. See rule 14 in {@code docs/internals/protocol.md}.
 *
 * <p>Like the ordering protocol, this class is a deterministic state machine that turns events into effects. It is not
 * thread-safe.
 */
public final class StateTransfer {
    private static final int DOUBLINGS_MAX = 6;

    private Membership membership;
    private List<Integer> peers;
    private final TransferSettings settings;
    private final SnapshotServer server;
    private final TreeMap<Digest, Page> verified = new TreeMap<>();
    private PageStore store = PageStore.ON_HEAP;

    /** The pages of the replica's own state that its disk had lost at the start. */
    private final ArrayDeque<Page> lost = new ArrayDeque<>();

    private List<TransferEffect> effects = new ArrayList<>();
    private Optional<CheckpointPoll> poll = Optional.empty();
    private Optional<Download> download = Optional.empty();
    private DownloadProgress lastCompleted = new DownloadProgress(0, 0, 0);
    private long wantedSequence;
    /**
     * The sequence of the last fetched state. If the wanted state is unavailable, only a newer state than this helps.
     */
    private long fetchedSequence;

    /** The doublings of a donor's timeout. It grows, because message delays have no known bound. */
    private int doublings;

    private boolean isPollingAgain;
    private boolean countsItself = true;
    private long askAgainMicros = Long.MAX_VALUE;
    private long nowMicros;

    /** @param genesis the group's first membership */
    public StateTransfer(Membership genesis, int me, TransferSettings settings) {
        this.membership = genesis;
        this.peers =
                genesis.voters().stream().filter(replicaId -> replicaId != me).toList();
        this.settings = settings;
        this.server = new SnapshotServer(settings, this::emit);
    }

    /** The replica's membership, its known configurations or its peers have changed. */
    public void follow(Membership current, Set<Integer> others) {
        membership = current;
        peers = List.copyOf(others);
    }

    private GroupSize size() {
        return membership.chain().newest().size();
    }

    /** An amnesiac replica looks for the newest state. */
    public List<TransferEffect> start(long atMicros) {
        countsItself = false;
        return want(0, atMicros);
    }

    /** Fetches a state of at least this checkpoint's sequence. */
    public List<TransferEffect> need(Certificate checkpoint, long atMicros) {
        return need(checkpoint.sequence(), atMicros);
    }

    /** Fetches a state of at least this sequence. A correct peer must have a stable checkpoint that covers it. */
    public List<TransferEffect> need(long sequence, long atMicros) {
        countsItself = true; // The wanted sequence is known, so one answer less cannot lead to an older state.
        return want(sequence, atMicros);
    }

    /** The replica has a new state. Later downloads put their pages into its store. */
    public List<TransferEffect> use(PageStore pages, long atMicros) {
        store = pages;
        lost.clear();
        return tick(atMicros);
    }

    /**
     * On a start from a snapshot that has lost pages: fetch its state or a later one. A download asks only for the
     * digests that this replica lacks. It either repairs those pages, or replaces the state.
     */
    public List<TransferEffect> complete(Snapshot own, long atMicros) {
        own.state().pages().stream().filter(Page::isLost).forEach(lost::add);
        if (lost.isEmpty()) {
            return List.of();
        }
        emit(
                new TransferEffect.ReportDamage(
                        "has lost " + lost.size() + " of its pages, such as " + lost.element()
                                + ", and executes nothing until it has fetched them from its peers: check its disk. If no peer has them, run 'kingcobra recover' on a backup"));
        return need(own.checkpoint(), atMicros);
    }

    /** Whether all pages of the state are present, as far as they are checked. */
    public boolean hasAllPages() {
        while (!lost.isEmpty() && !lost.element().isLost()) {
            lost.remove();
        }
        return lost.isEmpty();
    }

    /** Serves the state of a stable checkpoint to peers from now on. */
    public void keep(Snapshot snapshot) {
        server.keep(snapshot, nowMicros);
    }

    /** The number of states that this replica keeps for its peers. */
    public int snapshots() {
        return server.size();
    }

    /** Passes on the pages of these states, and those that a download has fetched. */
    public void forEachPage(Consumer<Page> action) {
        server.pages().forEach(action);
        verified.values().forEach(action);
    }

    /** Handles a message from an authenticated peer. */
    public List<TransferEffect> received(int peer, TransferMessage message, long atMicros) {
        nowMicros = atMicros;
        onMessage(peer, message);
        return advance();
    }

    /**
     * Answers a backup's request at once, under the asker's quota. The answer is empty if the quota is used up, or if
     * the message is no request.
     */
    public Optional<TransferMessage> answer(int asker, TransferMessage question, long atMicros) {
        nowMicros = atMicros;
        List<TransferEffect> earlier = effects;
        effects = new ArrayList<>();
        if (question instanceof TransferMessage.AskCheckpoint
                || question instanceof TransferMessage.AskManifest
                || question instanceof TransferMessage.AskChunk) {
            onMessage(asker, question);
        }
        List<TransferEffect> answers = effects;
        effects = earlier;
        return answers.stream().findFirst().map(sent -> ((TransferEffect.Send) sent).message());
    }

    /** The time from {@link #nextWakeMicros()} has come. */
    public List<TransferEffect> tick(long atMicros) {
        nowMicros = atMicros;
        return advance();
    }

    public long nextWakeMicros() {
        return download.isEmpty()
                ? askAgainMicros
                : Math.min(askAgainMicros, download.get().nextWakeMicros());
    }

    public boolean isDownloading() {
        return download.isPresent();
    }

    /** The download that has led to the last {@link TransferEffect.Install}. */
    public DownloadProgress lastCompleted() {
        return lastCompleted;
    }

    /** It is empty unless a download is running. */
    public Optional<DownloadProgress> progress() {
        return download.map(Download::progress);
    }

    /** Whether a poll or a download is running. */
    public boolean isUnderWay() {
        return poll.isPresent() || download.isPresent();
    }

    /** Requests go to the snapshot server. Responses go to the poll or the download. */
    private void onMessage(int peer, TransferMessage message) {
        switch (message) {
            case TransferMessage.AskCheckpoint _ -> server.askedForCheckpoint(peer);
            case TransferMessage.NewestCheckpoint newest -> {
                if (poll.isPresent() && newest.certificate().stream().allMatch(this::isValid)) {
                    poll.get().add(peer, newest.certificate());
                }
            }
            case TransferMessage.AskManifest(long sequence) -> server.askedForManifest(peer, sequence, nowMicros);
            case TransferMessage.FoundManifest found ->
                download.ifPresent(running -> running.received(peer, found, nowMicros));
            case TransferMessage.AskChunk ask -> server.askedForChunk(peer, ask, nowMicros);
            case TransferMessage.FoundChunk found ->
                download.ifPresent(running -> running.received(peer, found, nowMicros));
            case TransferMessage.Gone gone -> download.ifPresent(running -> running.received(peer, gone, nowMicros));
            // The replica itself handles the links of the configuration chain.
            case TransferMessage.AskLinks _, TransferMessage.FoundLinks _ -> {}
            case TransferMessage.SignedRuling _, TransferMessage.BatchFinished _ ->
                throw new IllegalArgumentException("expected a message of the state transfer, got " + message);
        }
    }

    private List<TransferEffect> want(long sequence, long atMicros) {
        nowMicros = atMicros;
        wantedSequence = Math.max(wantedSequence, sequence);
        if (!isUnderWay()) {
            ask();
        }
        return advance();
    }

    private void ask() {
        download = Optional.empty();
        poll = Optional.of(new CheckpointPoll());
        askSilentPeers();
    }

    private void askSilentPeers() {
        askAgainMicros = nowMicros + settings.answerMicros();
        for (int peer : peers) {
            if (!poll.orElseThrow().hasAnswerOf(peer)) {
                emit(new TransferEffect.Send(peer, new TransferMessage.AskCheckpoint()));
            }
        }
    }

    private List<TransferEffect> advance() {
        poll.ifPresent(this::choose);
        if (poll.isPresent() && nowMicros >= askAgainMicros) {
            pollAgain(poll.get());
        }
        download.ifPresent(this::advanceDownload);
        List<TransferEffect> taken = effects;
        effects = new ArrayList<>();
        return taken;
    }

    private void choose(CheckpointPoll answers) {
        if (!isEnough(answers)) {
            return;
        }
        Optional<Certificate> target = answers.highest().filter(known -> known.sequence() >= wantedSequence);
        if (target.isPresent()) {
            startDownload(target.get(), answers);
        } else if (wantedSequence == 0 && answers.highest().isEmpty()) {
            finish();
            effects.add(new TransferEffect.NothingNewer());
        }
    }

    private void startDownload(Certificate target, CheckpointPoll answers) {
        poll = Optional.empty();
        isPollingAgain = false;
        askAgainMicros = Long.MAX_VALUE;
        if (answers.announcers(target) < size().oneCorrect()) {
            emit(new TransferEffect.Show(target));
        }
        server.addChunksTo(verified);
        Download.Donors donors = new Download.Donors(peers, size().oneCorrect(), doublings);
        download =
                Optional.of(new Download(target, donors, settings, new Download.Verified(verified, store), this::emit));
    }

    private boolean isEnough(CheckpointPoll answers) {
        return answers.size() + (countsItself ? 1 : 0) >= size().quorum();
    }

    /**
     * Polls again if the answers do not help. The only holder of a certificate may withhold its state, so an older
     * state is better than none.
     */
    private void pollAgain(CheckpointPoll answers) {
        Optional<Certificate> older = answers.highest().filter(known -> known.sequence() > fetchedSequence);
        if (isEnough(answers) && isPollingAgain && older.isPresent()) {
            startDownload(older.get(), answers);
        } else if (isEnough(answers)) {
            isPollingAgain = true;
            ask();
        } else {
            askSilentPeers();
        }
    }

    private void advanceDownload(Download running) {
        running.advance(nowMicros);
        Optional<TransferEffect.Install> result = running.result();
        if (result.isPresent()) {
            lastCompleted = running.progress();
            onFetched(running.target().sequence());
            effects.add(result.get());
        } else if (running.hasFailed()) {
            doublings = Math.min(doublings + (running.needsLongerTimeout() ? 1 : 0), DOUBLINGS_MAX);
            ask();
        }
    }

    private void onFetched(long sequence) {
        fetchedSequence = Math.max(fetchedSequence, sequence);
        if (sequence >= wantedSequence) {
            finish();
        } else {
            ask();
        }
    }

    private void finish() {
        poll = Optional.empty();
        download = Optional.empty();
        verified.clear();
        isPollingAgain = false;
        askAgainMicros = Long.MAX_VALUE;
        wantedSequence = 0;
        doublings = 0;
        countsItself = true;
    }

    private void emit(TransferEffect effect) {
        effects.add(effect);
    }

    private boolean isValid(Certificate checkpoint) {
        return membership.accepts(checkpoint, SignedKind.CHECKPOINT);
    }
}
