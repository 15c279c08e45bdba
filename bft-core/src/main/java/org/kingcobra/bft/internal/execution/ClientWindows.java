package org.kingcobra.bft.internal.execution;

import com.google.common.collect.ImmutableSet;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.wire.MapEntry;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.EntryPages;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.state.Page;
import org.kingcobra.bft.state.ReplicatedCollection;

/**
 * Every client's window. Not journaled: what was executed is remembered whether or not it was refused. All windows together stay
 * within a limit:
 *
 * <ul>
 *   <li>When all places are taken, the client that was silent for longest loses its own to a newcomer. From then on every number that it
 *       may have used, or a lower one, has expired for all clients without a window; so nothing is executed twice.
 *   <li>While results take more than half of the bytes, those of the client that was silent for longest are forgotten.
 *   <li>Otherwise a whole window that holds none is cut, down to its floor, which keeps what the client once sent from being executed again.
 * </ul>
 */
final class ClientWindows implements ReplicatedCollection {
    /** Stands for all clients that have no window: below its floor their operations have expired. */
    private static final ClientId ANYBODY = new ClientId(ByteString.copyFrom(new byte[ClientId.BYTES]));

    /** A client and the sequence at which it lost its place; 0 for one that has it. */
    private record Loss(ClientId client, long sequence) implements Comparable<Loss> {
        @Override
        public int compareTo(Loss other) {
            int byClient = client.compareTo(other.client);
            return byClient != 0 ? byClient : Long.compare(sequence, other.sequence);
        }
    }

    private final HostRules rules;
    private final Set<ClientId> replicas;
    private Predicate<ClientId> isSeated = client -> false;
    /** Silent for longest first. */
    private final LinkedHashMap<ClientId, ClientWindow> windows = new LinkedHashMap<>();

    private ClientWindow anybody = new ClientWindow(ANYBODY, 1, 0);

    /** What has lost its place in the last sequences, for {@link #wasSpentAfter}. */
    private final TreeMap<Loss, ClientWindow> lost = new TreeMap<>();

    /** The windows that hold results, by when they were last used. */
    private final TreeMap<Long, ClientWindow> answering = new TreeMap<>();

    /** Those that hold no result, only what was executed, likewise. */
    private final TreeMap<Long, ClientWindow> bare = new TreeMap<>();

    /** The windows that have a history, whose ends first first. */
    private final LinkedHashMap<ClientId, ClientWindow> changing = new LinkedHashMap<>();

    private final EntryPages<Loss, ClientWindow> pages;
    private long bytes;
    private long resultBytes;
    private long opened;
    private long sequence;

    /**
     * @param replicas who always has a place
     * @param rules how much is remembered, and how many sequences back {@link #wasSpentAfter} can be asked about
     */
    ClientWindows(List<ClientId> replicas, HostRules rules) {
        this.rules = rules;
        this.replicas = ImmutableSet.copyOf(replicas);
        this.pages = new EntryPages<>(new Contents(), rules.pageBytes());
        changed(ANYBODY);
        for (ClientId replica : replicas) {
            windows.put(replica, new ClientWindow(replica, 1, 0));
            changed(replica);
        }
    }

    /** Replicas that were added to the genesis take places of clients, and keep them while they have a seat. */
    void keepPlacesOf(Predicate<ClientId> seated) {
        isSeated = seated;
    }

    /** Before the first batch: no client may use a number up to this one. */
    void expireUpTo(long number) {
        changing(anybody);
        anybody = new ClientWindow(ANYBODY, number + 1, 0);
    }

    /** All changes from now on are of this batch. */
    void beginBatch(long batch) {
        sequence = batch;
        long upTo = batch - rules.window();
        if (!anybody.history().isEmpty()) {
            changing(anybody);
        }
        anybody.changesAt(batch, rules.window());
        if (!lost.isEmpty()) {
            List<Loss> past = lost.keySet().stream()
                    .filter(loss -> loss.sequence() <= upTo)
                    .toList();
            past.forEach(lost::remove);
            past.forEach(pages::changed);
        }
        forgetHistories(upTo);
    }

    /** To be called before anything of a window changes. */
    private void changing(ClientWindow window) {
        window.changing();
        changed(window.client());
    }

    private void changed(ClientId client) {
        pages.changed(new Loss(client, 0));
    }

    /** Also of clients that never come back: what nobody asks for any more is not kept, however many they are. */
    private void forgetHistories(long upTo) {
        Iterator<ClientWindow> oldest = changing.values().iterator();
        boolean isOver = true;
        while (isOver && oldest.hasNext()) {
            ClientWindow next = oldest.next();
            isOver = next.history().newest() <= upTo;
            if (isOver) {
                oldest.remove();
                changing(next);
                next.history().forgetBefore(upTo);
            }
        }
    }

    private void keepHistory(ClientWindow changedNow) {
        if (changedNow.history().newest() == sequence && !changedNow.history().isEmpty()) {
            changing.remove(changedNow.client());
            changing.put(changedNow.client(), changedNow);
        }
    }

    /** The client's window, to be changed and then {@link #close closed}. */
    ClientWindow open(ClientId client) {
        ClientWindow found = windows.remove(client);
        if (found == null) {
            found = new ClientWindow(client, anybody.floor(), sequence); // its own earlier numbers are below
            if (windows.size() >= rules.clientsMax() + replicas.size()) {
                forgetTheSilent();
            }
        }
        windows.put(client, found);
        changing(found);
        opened++;
        leave(found);
        found.usedAt(opened, sequence, rules.window());
        return found;
    }

    private void forgetTheSilent() {
        windows.values().stream()
                .filter(window -> !isReplica(window.client()))
                .findFirst()
                .ifPresent(this::forget);
    }

    private void forget(ClientWindow silent) {
        windows.remove(silent.client());
        changing.remove(silent.client());
        changing(silent);
        leave(silent);
        changing(anybody);
        anybody.raiseFloor(silent.firstFree());
        if (silent.openedAt() < sequence) {
            silent.forgetEverything(sequence, rules.window());
            Loss loss = new Loss(silent.client(), sequence);
            lost.put(loss, silent);
            pages.changed(loss);
        }
    }

    void close(ClientWindow changedWindow) {
        enter(changedWindow);
        keepHistory(changedWindow);
        while (bytes > rules.rememberedBytesMax()) {
            forgetSomething();
        }
    }

    /**
     * Results where they can be spared: who lacks one can ask for what became of it, and who lost a number to a raised floor cannot
     * use it again. Half of the room is theirs, or many who never come back would leave none for them.
     */
    private void forgetSomething() {
        boolean sparesResults = bare.isEmpty() || resultBytes > rules.rememberedBytesMax() / 2;
        ClientWindow silent = (sparesResults ? answering : bare).firstEntry().getValue();
        leave(silent);
        changing(silent);
        if (sparesResults) {
            silent.forgetResults();
        } else {
            silent.forgetEverything(sequence, rules.window());
        }
        enter(silent);
        keepHistory(silent);
    }

    private void enter(ClientWindow closed) {
        bytes += closed.bytes();
        resultBytes += closed.resultBytes();
        if (closed.bytes() > 0) {
            (closed.resultBytes() > 0 ? answering : bare).put(closed.lastActive(), closed);
        }
    }

    private void leave(ClientWindow changing) {
        bytes -= changing.bytes();
        resultBytes -= changing.resultBytes();
        answering.remove(changing.lastActive());
        bare.remove(changing.lastActive());
    }

    private ClientWindow window(ClientId client) {
        return windows.getOrDefault(client, anybody);
    }

    /** Whether every operation of the envelope was executed or has expired. */
    boolean isSpent(Envelope envelope) {
        return window(envelope.client()).isSpent(envelope.firstOperation(), envelope.end());
    }

    /** As {@link #isSpent}, after an earlier batch, at most a window ago. */
    boolean wasSpentAfter(long batch, Envelope envelope) {
        return windowAfter(batch, envelope.client()).wasSpentAfter(batch, envelope.firstOperation(), envelope.end());
    }

    /** The window that the client had after a batch. */
    private ClientWindow windowAfter(long batch, ClientId client) {
        ClientWindow now = windows.get(client);
        if (now != null && now.openedAt() <= batch) {
            return now;
        }
        return Optional.ofNullable(lost.higherEntry(new Loss(client, batch)))
                .filter(next -> next.getKey().client().equals(client))
                .map(Map.Entry::getValue)
                .filter(window -> window.openedAt() <= batch)
                .orElse(anybody);
    }

    /** The remembered results of a spent envelope. */
    ByteString answerToSpent(Envelope envelope) {
        List<Reply> replies = new EnvelopeExecution(envelope, window(envelope.client()), index -> {
                    throw new IllegalArgumentException("expected a spent envelope");
                })
                .replies(answeredBytes -> answeredBytes < Limits.ENVELOPE_RESULT_BYTES_MAX);
        return WindowCodec.answer(envelope, replies);
    }

    /** The lowest operation number of a client above all that were executed or have expired. */
    long firstFree(ClientId client) {
        return window(client).firstFree();
    }

    /** The lowest operation number of a client that has not expired. */
    long floor(ClientId client) {
        return window(client).floor();
    }

    private boolean isReplica(ClientId client) {
        return replicas.contains(client) || isSeated.test(client);
    }

    /** What all windows take. */
    long bytes() {
        return bytes;
    }

    @Override
    public List<Page> pages() {
        return pages.all();
    }

    /** What its pages are made of. */
    private final class Contents implements EntryPages.Entries<Loss, ClientWindow> {
        @Override
        public ByteString encodeKey(Loss loss) {
            return loss.client().key().concat(Codec.LONG.encode(loss.sequence()));
        }

        @Override
        public @Nullable ClientWindow get(Loss loss) {
            if (loss.sequence() > 0) {
                return lost.get(loss);
            }
            return loss.client().equals(ANYBODY) ? anybody : windows.get(loss.client());
        }

        @Override
        public MapEntry encode(Loss loss, ClientWindow window) {
            return MapEntry.newBuilder()
                    .setValue(WindowCodec.encode(window, loss.sequence()))
                    .build();
        }

        @Override
        public boolean canChange() {
            return true;
        }

        @Override
        public void placed(ClientWindow window, Page page) {
            window.placedIn(page);
        }
    }

    @Override
    public void restore(List<Page> given) throws MalformedStateException {
        windows.clear();
        lost.clear();
        answering.clear();
        bare.clear();
        changing.clear();
        pages.clear();
        bytes = 0;
        resultBytes = 0;
        opened = 0;
        List<ClientWindow> placed = new ArrayList<>();
        for (WindowCodec.Stored stored : decode(given)) {
            if (stored.forgottenAt() > 0) {
                lost.put(new Loss(stored.window().client(), stored.forgottenAt()), stored.window());
            } else if (stored.window().client().equals(ANYBODY)) {
                anybody = stored.window();
            } else {
                placed.add(stored.window());
            }
        }
        placed.sort(Comparator.comparingLong(ClientWindow::lastActive));
        for (ClientWindow restored : placed) {
            if (windows.put(restored.client(), restored) != null) {
                throw new MalformedStateException("expected each client once, got " + restored.client() + " twice");
            }
            enter(restored);
            opened = Math.max(opened, restored.lastActive());
        }
        // Only now: the pages drop changed keys that have no entry.
        changed(ANYBODY);
        windows.keySet().forEach(this::changed);
        lost.keySet().forEach(pages::changed);
        windows.values().stream()
                .filter(restored -> !restored.history().isEmpty())
                .sorted(Comparator.comparingLong(restored -> restored.history().newest()))
                .forEach(restored -> changing.put(restored.client(), restored));
    }

    private static List<WindowCodec.Stored> decode(List<Page> pages) throws MalformedStateException {
        List<WindowCodec.Stored> windows = new ArrayList<>();
        for (Page page : pages) {
            for (MapEntry entry : EntryPages.decode(page)) {
                windows.add(WindowCodec.decode(entry.getValue()));
            }
        }
        return windows;
    }
}
