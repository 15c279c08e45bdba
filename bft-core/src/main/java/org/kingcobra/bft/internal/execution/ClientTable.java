package org.kingcobra.bft.internal.execution;

import com.google.common.collect.ImmutableSet;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.EntryPages;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.state.Page;
import org.kingcobra.bft.state.ReplicatedCollection;

/**
 * The window of each client instance. It is not journaled: an operation stays executed even if it was refused.
 *
 * <ul>
 *   <li>A key has a limited number of places. Its next instance takes the place of the key's instance that was silent for
 *       longest. That raises the key's watermark, which binds no other key.
 *   <li>When all places of the group are taken, a newcomer takes that of the instance that was silent for longest. That
 *       raises the watermark of all keys.
 *   <li>Numbers below a watermark have expired for instances without a window, so nothing is executed twice.
 *   <li>The memory of one key is limited, and so is that of all keys. While results take more than half of it, the
 *       instance that was silent for longest loses its results. Otherwise a window without results is cut down to a floor.
 * </ul>
 */
final class ClientTable implements ReplicatedCollection {
    /** Stands for all clients that have no window: below its floor their operations have expired. */
    private static final ClientInstance ANYBODY =
            ClientInstance.sole(new ClientId(ByteString.copyFrom(new byte[ClientId.BYTES])));

    private static final Comparator<ClientWindow> SILENT_FIRST = Comparator.comparingLong(ClientWindow::lastActive);

    /** An instance and the sequence at which it lost its place; 0 for one that has it. */
    private record Loss(ClientInstance owner, long sequence) implements Comparable<Loss> {
        @Override
        public int compareTo(Loss other) {
            int byOwner = owner.compareTo(other.owner);
            return byOwner != 0 ? byOwner : Long.compare(sequence, other.sequence);
        }
    }

    private final ExecutionLimits rules;
    private final Set<ClientId> replicas;
    private Predicate<ClientId> isSeated = client -> false;
    /** Silent for longest first. */
    private final LinkedHashMap<ClientInstance, ClientWindow> windows = new LinkedHashMap<>();

    /** The same windows by key. The order of a list is not part of the state. */
    private final Map<ClientId, List<ClientWindow>> byKey = new LinkedHashMap<>();

    private ClientWindow anybody = new ClientWindow(ANYBODY, 1, 0, 0);

    /** What has lost its place in the last sequences, for {@link #wasSpentAfter}. */
    private final TreeMap<Loss, ClientWindow> lost = new TreeMap<>();

    /** The windows that hold results, by when they were last used. */
    private final TreeMap<Long, ClientWindow> answering = new TreeMap<>();

    /** Those that hold no result, only what was executed, likewise. */
    private final TreeMap<Long, ClientWindow> bare = new TreeMap<>();

    /** The windows that have a history, whose ends first first. */
    private final LinkedHashMap<ClientInstance, ClientWindow> changing = new LinkedHashMap<>();

    private final EntryPages<Loss, ClientWindow> pages;
    private long bytes;
    private long resultBytes;
    private long opened;
    private long sequence;

    /**
     * @param replicas who always has a place
     * @param rules how much is remembered, and how many sequences back {@link #wasSpentAfter} can be asked about
     */
    ClientTable(List<ClientId> replicas, ExecutionLimits rules) {
        this.rules = rules;
        this.replicas = ImmutableSet.copyOf(replicas);
        this.pages = new EntryPages<>(new Contents(), rules.pageBytes());
        changed(ANYBODY);
        for (ClientId replica : replicas) {
            add(new ClientWindow(ClientInstance.sole(replica), 1, 0, 0));
            changed(ClientInstance.sole(replica));
        }
    }

    /** Replicas that were added to the genesis take places of clients, and keep them while they have a seat. */
    void keepPlacesOf(Predicate<ClientId> seated) {
        isSeated = seated;
    }

    /** Before the first batch: no client may use a number up to this one. */
    void expireUpTo(long number) {
        changing(anybody);
        anybody = new ClientWindow(ANYBODY, number + 1, 0, 0);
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
        changed(window.owner());
    }

    private void changed(ClientInstance owner) {
        pages.changed(new Loss(owner, 0));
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
            changing.remove(changedNow.owner());
            changing.put(changedNow.owner(), changedNow);
        }
    }

    /** The instance's window, to be changed and then {@link #close closed}. */
    ClientWindow open(ClientInstance owner) {
        ClientWindow found = windows.remove(owner);
        if (found == null) {
            long floor = watermark(owner.client()); // Its own earlier numbers are below.
            found = new ClientWindow(owner, floor, sequence, makePlaceFor(owner.client()));
            add(found);
        } else {
            windows.put(owner, found);
        }
        changing(found);
        opened++;
        leave(found);
        found.usedAt(opened, sequence, rules.window());
        return found;
    }

    private void add(ClientWindow window) {
        windows.put(window.owner(), window);
        byKey.computeIfAbsent(window.owner().client(), unused -> new ArrayList<>(1))
                .add(window);
    }

    private List<ClientWindow> windowsOf(ClientId key) {
        return byKey.getOrDefault(key, List.of());
    }

    /** Drops a window if the key or the group has no free place. Returns the watermark that the newcomer inherits, or 0. */
    private long makePlaceFor(ClientId key) {
        if (windowsOf(key).size() >= rules.instancesMax()) {
            return drop(Collections.min(windowsOf(key), SILENT_FIRST));
        }
        if (windows.size() >= rules.clientsMax() + replicas.size()) {
            windows.values().stream()
                    .filter(window -> !isReplica(window.owner().client()))
                    .findFirst()
                    .ifPresent(this::dropForAnybody);
        }
        return 0;
    }

    private void dropForAnybody(ClientWindow silent) {
        changing(anybody);
        anybody.raiseFloor(drop(silent));
    }

    /** Returns the watermark that must stand in for the window from now on. */
    private long drop(ClientWindow silent) {
        windows.remove(silent.owner());
        List<ClientWindow> ofKey = windowsOf(silent.owner().client());
        ofKey.remove(silent);
        if (ofKey.isEmpty()) {
            byKey.remove(silent.owner().client());
        }
        changing.remove(silent.owner());
        changing(silent);
        leave(silent);
        if (silent.openedAt() < sequence) {
            silent.forgetEverything(sequence, rules.window());
            Loss loss = new Loss(silent.owner(), sequence);
            lost.put(loss, silent);
            pages.changed(loss);
        }
        return silent.watermarkWhenDropped();
    }

    void close(ClientWindow changedWindow) {
        enter(changedWindow);
        keepHistory(changedWindow);
        List<ClientWindow> ofKey = windowsOf(changedWindow.owner().client());
        while (sum(ofKey, ClientWindow::bytes) > Limits.REMEMBERED_BYTES_PER_KEY) {
            forgetSomethingOf(ofKey);
        }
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
        shrink((sparesResults ? answering : bare).firstEntry().getValue());
    }

    /** The same rule within the windows of one key. */
    private void forgetSomethingOf(List<ClientWindow> ofKey) {
        boolean sparesResults = sum(ofKey, ClientWindow::resultBytes) > Limits.REMEMBERED_BYTES_PER_KEY / 2
                || ofKey.stream().noneMatch(window -> window.bytes() > 0 && window.resultBytes() == 0);
        shrink(ofKey.stream()
                .filter(window -> window.bytes() > 0 && (window.resultBytes() > 0) == sparesResults)
                .min(SILENT_FIRST)
                .orElseThrow());
    }

    private static long sum(List<ClientWindow> some, ToLongFunction<ClientWindow> bytesOf) {
        long sum = 0;
        for (ClientWindow window : some) {
            sum += bytesOf.applyAsLong(window);
        }
        return sum;
    }

    /** A window loses its results. A window without results loses everything but a floor. */
    private void shrink(ClientWindow silent) {
        leave(silent);
        changing(silent);
        if (silent.resultBytes() > 0) {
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

    /** Numbers below this have expired for the key's instances without a window. */
    private long watermark(ClientId key) {
        long watermark = anybody.floor();
        for (ClientWindow window : windowsOf(key)) {
            watermark = Math.max(watermark, window.keyWatermark());
        }
        return watermark;
    }

    /** The instance's window, or an empty one at its key's watermark. It must not be changed. */
    private ClientWindow window(ClientInstance owner) {
        ClientWindow own = windows.get(owner);
        return own != null ? own : new ClientWindow(owner, watermark(owner.client()), sequence, 0);
    }

    /** Whether every operation of the envelope was executed or has expired. */
    boolean isSpent(Envelope envelope) {
        return window(envelope.sender()).isSpent(envelope.firstOperation(), envelope.end());
    }

    /** Whether the envelope is spent and its instance has no window. */
    boolean hasExpiredWithoutWindow(Envelope envelope) {
        return !windows.containsKey(envelope.sender()) && isSpent(envelope);
    }

    /** As {@link #isSpent}, after an earlier batch, at most a window ago. */
    boolean wasSpentAfter(long batch, Envelope envelope) {
        ClientWindow now = windows.get(envelope.sender());
        if (now != null && now.openedAt() <= batch) {
            return now.wasSpentAfter(batch, envelope.firstOperation(), envelope.end());
        }
        long watermark = anybody.history().floorAfter(batch, anybody.floor());
        for (ClientWindow then : windowsAfter(batch, envelope.client())) {
            if (then.owner().equals(envelope.sender())) {
                return then.wasSpentAfter(batch, envelope.firstOperation(), envelope.end());
            }
            watermark = Math.max(watermark, then.keyWatermark());
        }
        return envelope.end() <= watermark;
    }

    /** The windows that a key had after a batch. */
    private List<ClientWindow> windowsAfter(long batch, ClientId key) {
        List<ClientWindow> then = new ArrayList<>(windowsOf(key));
        lost.subMap(
                        new Loss(new ClientInstance(key, Long.MIN_VALUE), 0),
                        new Loss(new ClientInstance(key, Long.MAX_VALUE), Long.MAX_VALUE))
                .forEach((loss, window) -> {
                    if (loss.sequence() > batch) {
                        then.add(window);
                    }
                });
        then.removeIf(window -> window.openedAt() > batch);
        return then;
    }

    /** The remembered results of a spent envelope. */
    ByteString answerToSpent(Envelope envelope) {
        List<Reply> replies = new EnvelopeExecution(envelope, window(envelope.sender()), index -> {
                    throw new IllegalArgumentException("expected a spent envelope");
                })
                .replies(answeredBytes -> answeredBytes < Limits.ENVELOPE_RESULT_BYTES_MAX);
        return WindowCodec.answer(envelope, replies);
    }

    /** The lowest operation number of an instance above all that were executed or have expired. */
    long firstFree(ClientInstance owner) {
        return window(owner).firstFree();
    }

    /** As {@link #firstFree}, for all instances of a key, and for a new one. */
    long firstFreeOfKey(ClientId key) {
        long free = watermark(key);
        for (ClientWindow window : windowsOf(key)) {
            free = Math.max(free, window.firstFree());
        }
        return free;
    }

    /** The lowest operation number of an instance that has not expired. */
    long floor(ClientInstance owner) {
        return window(owner).floor();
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
            ByteString key = loss.owner().client().key().concat(Codec.LONG.encode(loss.sequence()));
            return loss.owner().id() == 0
                    ? key
                    : key.concat(Codec.LONG.encode(loss.owner().id()));
        }

        @Override
        public @Nullable ClientWindow get(Loss loss) {
            if (loss.sequence() > 0) {
                return lost.get(loss);
            }
            return loss.owner().equals(ANYBODY) ? anybody : windows.get(loss.owner());
        }

        @Override
        public EntryPages.EncodedEntry encode(Loss loss, ClientWindow window) {
            return new EntryPages.EncodedEntry(ByteString.EMPTY, WindowCodec.encode(window, loss.sequence()));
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
        byKey.clear();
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
                lost.put(new Loss(stored.window().owner(), stored.forgottenAt()), stored.window());
            } else if (stored.window().owner().equals(ANYBODY)) {
                anybody = stored.window();
            } else {
                placed.add(stored.window());
            }
        }
        placed.sort(SILENT_FIRST);
        for (ClientWindow restored : placed) {
            if (windows.containsKey(restored.owner())) {
                throw new MalformedStateException("expected each instance once, got " + restored.owner() + " twice");
            }
            add(restored);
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
                .forEach(restored -> changing.put(restored.owner(), restored));
    }

    private static List<WindowCodec.Stored> decode(List<Page> pages) throws MalformedStateException {
        List<WindowCodec.Stored> windows = new ArrayList<>();
        for (Page page : pages) {
            for (EntryPages.EncodedEntry entry : EntryPages.decode(page)) {
                windows.add(WindowCodec.decode(entry.value()));
            }
        }
        return windows;
    }
}
