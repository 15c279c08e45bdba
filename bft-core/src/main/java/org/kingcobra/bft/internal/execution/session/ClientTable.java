package org.kingcobra.bft.internal.execution.session;

import com.google.common.collect.ImmutableSet;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.request.Envelope;
import org.kingcobra.bft.internal.storage.state.EntryPages;
import org.kingcobra.bft.internal.storage.state.Page;
import org.kingcobra.bft.internal.storage.state.ReplicatedCollection;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.ClientInstance;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.model.MalformedStateException;

/**
 * The session of each client instance, for exactly-once execution. It is not journaled: a refused operation stays
 * executed.
 *
 * <ul>
 *   <li>A key has a limited number of sessions. Its next instance evicts the key's instance that was idle for longest.
 *       That raises the key's watermark, which binds no other key.
 *   <li>When the table is full, a new instance evicts the one that was idle for longest. That raises the watermark of
 *       all keys.
 *   <li>Numbers below a watermark have expired for instances without a session, so nothing is executed twice.
 *   <li>The memory of one key is limited, and so is that of all keys. While results take more than half of it, the
 *       instance that was idle for longest loses its results. Otherwise a session without results is reduced to its
 *       floor.
 *   <li>Where the table or its memory is full, only the party that has the most of it loses anything. All keys without a party
 *       count as one.
 *   <li>Within a party, a key with more than a 64th of the memory loses before any idle one. No key can fill the table.
 * </ul>
 */
public final class ClientTable implements ReplicatedCollection {
    /** Stands for all clients without a session. Their operations below its floor have expired. */
    private static final ClientInstance ANYBODY =
            ClientInstance.sole(new ClientId(ByteString.copyFrom(new byte[ClientId.BYTES])));

    private static final int LARGE_KEYS_MAX = 64;

    private static final Comparator<ClientSession> IDLE_FIRST = Comparator.comparingLong(ClientSession::lastActive);

    /**
     * The key of a session in the pages: its instance, and the sequence of its eviction, or 0 if it is in the table.
     */
    private record SessionKey(ClientInstance owner, long sequence) implements Comparable<SessionKey> {
        @Override
        public int compareTo(SessionKey other) {
            int byOwner = owner.compareTo(other.owner);
            return byOwner != 0 ? byOwner : Long.compare(sequence, other.sequence);
        }
    }

    private final ExecutionLimits rules;
    private final Set<ClientId> replicas;
    private Predicate<ClientId> isMember = client -> false;

    private final Map<ClientInstance, ClientSession> sessions = new LinkedHashMap<>();

    /** The same sessions by key. The order of a list is not part of the state. */
    private final Map<ClientId, List<ClientSession>> byKey = new LinkedHashMap<>();

    private ClientSession anybody = new ClientSession(ANYBODY, 1, 0, 0);

    /** The sessions that were evicted in the last W sequences, for {@link #wasSpentAfter}. */
    private final TreeMap<SessionKey, ClientSession> evicted = new TreeMap<>();

    /** The sessions of one party. */
    private static final class Holding {
        final String party;

        /** The least recently used session comes first. Those of the initial replicas are left out. */
        final Set<ClientSession> sessions = new LinkedHashSet<>();

        /** The sessions that hold results, by when they were last used. */
        final TreeMap<Long, ClientSession> withResults = new TreeMap<>();

        /** The sessions without results, likewise. */
        final TreeMap<Long, ClientSession> withoutResults = new TreeMap<>();

        /** All keys of a party that are {@link ClientTable#isLarge large}, and some that were. */
        final Set<ClientId> largeKeys = new TreeSet<>();

        long bytes;
        long resultBytes;

        Holding(String party) {
            this.party = party;
        }
    }

    private final TreeMap<String, Holding> byParty = new TreeMap<>();

    /** The sessions that have a history. The one whose history ends first comes first. */
    private final LinkedHashMap<ClientInstance, ClientSession> changing = new LinkedHashMap<>();

    private final EntryPages<SessionKey, ClientSession> pages;
    private long bytes;

    private long opened;
    private long sequence;

    /**
     * @param replicas the keys that are never evicted
     * @param rules the limits of memory, and the number of sequences that {@link #wasSpentAfter} can look back
     */
    public ClientTable(List<ClientId> replicas, ExecutionLimits rules) {
        this.rules = rules;
        this.replicas = ImmutableSet.copyOf(replicas);
        this.pages = new EntryPages<>(new Contents(), rules.pageBytes());
        changed(ANYBODY);
        for (ClientId replica : replicas) {
            add(new ClientSession(ClientInstance.sole(replica), 1, 0, 0));
            changed(ClientInstance.sole(replica));
        }
    }

    /**
     * Replicas that joined after the genesis use the capacity for clients. They are not evicted while they are members.
     */
    public void neverEvict(Predicate<ClientId> members) {
        isMember = members;
    }

    /** Before the first batch: no client may use a number up to this one. */
    public void expireUpTo(long number) {
        changing(anybody);
        anybody = new ClientSession(ANYBODY, number + 1, 0, 0);
    }

    /** Attributes all further changes to this batch. */
    public void beginBatch(long batch) {
        sequence = batch;
        long upTo = batch - rules.window();
        if (!anybody.history().isEmpty()) {
            changing(anybody);
        }
        anybody.changesAt(batch, rules.window());
        if (!evicted.isEmpty()) {
            List<SessionKey> past = evicted.keySet().stream()
                    .filter(key -> key.sequence() <= upTo)
                    .toList();
            past.forEach(evicted::remove);
            past.forEach(pages::changed);
        }
        forgetHistories(upTo);
    }

    /** Must be called before a session changes. */
    private void changing(ClientSession session) {
        session.changing();
        changed(session.owner());
    }

    private void changed(ClientInstance owner) {
        pages.changed(new SessionKey(owner, 0));
    }

    /**
     * Drops the histories that nobody can ask for any more. That includes clients that never return, so they leave no
     * residue.
     */
    private void forgetHistories(long upTo) {
        Iterator<ClientSession> oldest = changing.values().iterator();
        boolean isOver = true;
        while (isOver && oldest.hasNext()) {
            ClientSession next = oldest.next();
            isOver = next.history().newest() <= upTo;
            if (isOver) {
                oldest.remove();
                changing(next);
                next.history().forgetBefore(upTo);
            }
        }
    }

    private void keepHistory(ClientSession changedNow) {
        if (changedNow.history().newest() == sequence && !changedNow.history().isEmpty()) {
            changing.remove(changedNow.owner());
            changing.put(changedNow.owner(), changedNow);
        }
    }

    /** The instance's session, to be changed and then {@link #close closed}. */
    public ClientSession open(ClientInstance owner, String party) {
        ClientSession found = sessions.get(owner);
        if (found == null) {
            long floor = watermark(owner.client()); // Its own earlier numbers are below.
            found = new ClientSession(owner, party, floor, sequence, evictFor(owner.client()));
            add(found);
        } else {
            Set<ClientSession> byUse = holdingOf(found).sessions;
            if (byUse.remove(found)) {
                byUse.add(found);
            }
        }
        changing(found);
        opened++;
        leave(found);
        found.usedAt(opened, sequence, rules.window());
        return found;
    }

    private Holding holdingOf(ClientSession session) {
        return byParty.computeIfAbsent(session.party(), Holding::new);
    }

    private void add(ClientSession session) {
        if (!replicas.contains(session.owner().client())) {
            holdingOf(session).sessions.add(session);
        }
        sessions.put(session.owner(), session);
        byKey.computeIfAbsent(session.owner().client(), _ -> new ArrayList<>(1)).add(session);
    }

    private List<ClientSession> sessionsOf(ClientId key) {
        return byKey.getOrDefault(key, List.of());
    }

    /**
     * Evicts a session if the key or the table is at its limit. Returns the watermark that the new session inherits, or
     * 0.
     */
    private long evictFor(ClientId key) {
        if (sessionsOf(key).size() >= rules.instancesMax()) {
            return drop(Collections.min(sessionsOf(key), IDLE_FIRST));
        }
        if (sessions.size() >= rules.clientsMax() + replicas.size()) {
            byParty.values().stream()
                    .sorted(Comparator.comparingInt(holding -> -holding.sessions.size()))
                    .flatMap(
                            holding -> holding.sessions.stream()
                                    .filter(session ->
                                            !isReplica(session.owner().client()))
                                    .findFirst()
                                    .stream())
                    .findFirst()
                    .ifPresent(this::dropForAnybody);
        }
        return 0;
    }

    private void dropForAnybody(ClientSession idle) {
        changing(anybody);
        anybody.raiseFloor(drop(idle));
    }

    /** Returns the watermark that must stand in for the session from now on. */
    private long drop(ClientSession idle) {
        sessions.remove(idle.owner());
        holdingOf(idle).sessions.remove(idle);
        List<ClientSession> ofKey = sessionsOf(idle.owner().client());
        ofKey.remove(idle);
        if (ofKey.isEmpty()) {
            byKey.remove(idle.owner().client());
        }
        changing.remove(idle.owner());
        changing(idle);
        leave(idle);
        if (idle.openedAt() < sequence) {
            idle.forgetEverything(sequence, rules.window());
            SessionKey key = new SessionKey(idle.owner(), sequence);
            evicted.put(key, idle);
            pages.changed(key);
        }
        return idle.watermarkWhenDropped();
    }

    public void close(ClientSession changedSession) {
        enter(changedSession);
        keepHistory(changedSession);
        List<ClientSession> ofKey = sessionsOf(changedSession.owner().client());
        while (sum(ofKey, ClientSession::bytes) > Limits.REMEMBERED_BYTES_PER_KEY) {
            freeMemoryOf(ofKey, Limits.REMEMBERED_BYTES_PER_KEY);
        }
        noteIfLarge(changedSession);
        while (bytes > rules.rememberedBytesMax()) {
            freeMemory();
        }
    }

    /**
     * Frees memory, preferably of results. A client without its result can still learn whether the operation took
     * effect, but one whose floor was raised loses numbers. Results keep half of the memory, or idle clients would
     * leave none for them.
     */
    private void freeMemory() {
        Holding largest = Collections.max(byParty.values(), Comparator.comparingLong(holding -> holding.bytes));
        largest.largeKeys.removeIf(key -> !isLarge(key, largest.party));
        if (!largest.largeKeys.isEmpty()) {
            ClientId key =
                    Collections.max(largest.largeKeys, Comparator.comparingLong(each -> bytesOf(each, largest.party)));
            freeMemoryOf(
                    sessionsOf(key).stream()
                            .filter(session -> session.party().equals(largest.party))
                            .toList(),
                    bytesOf(key, largest.party));
            return;
        }
        boolean dropsResults = largest.withoutResults.isEmpty()
                || largest.resultBytes > Math.min(largest.bytes, rules.rememberedBytesMax()) / 2;
        shrink((dropsResults ? largest.withResults : largest.withoutResults)
                .firstEntry()
                .getValue());
    }

    private void noteIfLarge(ClientSession session) {
        Holding holding = holdingOf(session);
        if (isLarge(session.owner().client(), holding.party)
                && holding.largeKeys.add(session.owner().client())) {
            holding.largeKeys.removeIf(key -> !isLarge(key, holding.party));
        }
    }

    private boolean isLarge(ClientId key, String party) {
        return !party.isEmpty() && bytesOf(key, party) > rules.rememberedBytesMax() / LARGE_KEYS_MAX;
    }

    private long bytesOf(ClientId key, String party) {
        return sum(sessionsOf(key), session -> session.party().equals(party) ? session.bytes() : 0);
    }

    /** The same rule within the sessions of one key, whose results keep half of this memory. */
    private void freeMemoryOf(List<ClientSession> ofKey, long memoryBytes) {
        boolean dropsResults = sum(ofKey, ClientSession::resultBytes) > memoryBytes / 2
                || ofKey.stream().noneMatch(session -> session.bytes() > 0 && session.resultBytes() == 0);
        shrink(ofKey.stream()
                .filter(session -> session.bytes() > 0 && (session.resultBytes() > 0) == dropsResults)
                .min(IDLE_FIRST)
                .orElseThrow());
    }

    private static long sum(List<ClientSession> some, ToLongFunction<ClientSession> bytesOf) {
        long sum = 0;
        for (ClientSession session : some) {
            sum += bytesOf.applyAsLong(session);
        }
        return sum;
    }

    /** A session loses its results. A session without results loses everything but a floor. */
    private void shrink(ClientSession idle) {
        leave(idle);
        changing(idle);
        if (idle.resultBytes() > 0) {
            idle.forgetResults();
        } else {
            idle.forgetEverything(sequence, rules.window());
        }
        enter(idle);
        keepHistory(idle);
    }

    /** For an erasure: all sessions lose the results of this batch and the earlier ones. */
    public void forgetResultsUpTo(long batch) {
        for (ClientSession session : sessions.values()) {
            if (session.resultBytes() > 0) {
                leave(session);
                changing(session);
                session.forgetResultsUpTo(batch);
                enter(session);
            }
        }
    }

    private void enter(ClientSession closed) {
        bytes += closed.bytes();
        Holding holding = holdingOf(closed);
        holding.bytes += closed.bytes();
        holding.resultBytes += closed.resultBytes();
        if (closed.bytes() > 0) {
            (closed.resultBytes() > 0 ? holding.withResults : holding.withoutResults).put(closed.lastActive(), closed);
        }
    }

    private void leave(ClientSession changing) {
        bytes -= changing.bytes();
        Holding holding = holdingOf(changing);
        holding.bytes -= changing.bytes();
        holding.resultBytes -= changing.resultBytes();
        holding.withResults.remove(changing.lastActive());
        holding.withoutResults.remove(changing.lastActive());
    }

    /** Numbers below this have expired for the key's instances without a session. */
    private long watermark(ClientId key) {
        long watermark = anybody.floor();
        for (ClientSession session : sessionsOf(key)) {
            watermark = Math.max(watermark, session.keyWatermark());
        }
        return watermark;
    }

    /** The instance's session, or an empty one at its key's watermark. It must not be changed. */
    private ClientSession session(ClientInstance owner) {
        ClientSession own = sessions.get(owner);
        return own != null ? own : new ClientSession(owner, watermark(owner.client()), sequence, 0);
    }

    /** Whether every operation of the envelope was executed or has expired. */
    public boolean isSpent(Envelope envelope) {
        return session(envelope.sender()).isSpent(envelope.firstOperation(), envelope.end());
    }

    public boolean isSpent(ClientInstance sender, long operation) {
        return session(sender).isSpent(operation, operation + 1);
    }

    /** Whether the envelope is spent and its instance has no session. */
    public boolean hasExpiredWithoutSession(Envelope envelope) {
        return !sessions.containsKey(envelope.sender()) && isSpent(envelope);
    }

    /** As {@link #isSpent}, after an earlier batch, at most a window ago. */
    public boolean wasSpentAfter(long batch, Envelope envelope) {
        ClientSession now = sessions.get(envelope.sender());
        if (now != null && now.openedAt() <= batch) {
            return now.wasSpentAfter(batch, envelope.firstOperation(), envelope.end());
        }
        long watermark = anybody.history().floorAfter(batch, anybody.floor());
        for (ClientSession then : sessionsAfter(batch, envelope.client())) {
            if (then.owner().equals(envelope.sender())) {
                return then.wasSpentAfter(batch, envelope.firstOperation(), envelope.end());
            }
            watermark = Math.max(watermark, then.keyWatermark());
        }
        return envelope.end() <= watermark;
    }

    /** The sessions that a key had after a batch. */
    private List<ClientSession> sessionsAfter(long batch, ClientId key) {
        List<ClientSession> then = new ArrayList<>(sessionsOf(key));
        evicted.subMap(
                        new SessionKey(new ClientInstance(key, Long.MIN_VALUE), 0),
                        new SessionKey(new ClientInstance(key, Long.MAX_VALUE), Long.MAX_VALUE))
                .forEach((eviction, session) -> {
                    if (eviction.sequence() > batch) {
                        then.add(session);
                    }
                });
        then.removeIf(session -> session.openedAt() > batch);
        return then;
    }

    /** Whether every operation of the envelope has expired. */
    public boolean hasExpired(Envelope envelope) {
        return envelope.end() <= floor(envelope.sender());
    }

    /**
     * The remembered results of consecutive operations; changes nothing. From the first one that was not executed or
     * does not fit into an answer, all are AHEAD.
     */
    public List<Reply> recall(ClientInstance owner, long first, int count) {
        ClientSession session = session(owner);
        List<Reply> replies = new ArrayList<>(count);
        long answerBytes = 0;
        for (long number = first; number < first + count && answerBytes < Limits.ENVELOPE_RESULT_BYTES_MAX; number++) {
            Optional<ExecutedRun> run = session.find(number);
            if (number >= session.floor() && run.isEmpty()) {
                break;
            }
            Reply reply = number < session.floor()
                    ? Reply.refused(CoreStatus.EXPIRED)
                    : run.orElseThrow().reply(number);
            answerBytes += reply.result().size();
            replies.add(reply);
        }
        replies.addAll(Collections.nCopies(count - replies.size(), EnvelopeExecution.PUT_OFF));
        return replies;
    }

    /** The lowest operation number of an instance above all that were executed or have expired. */
    public long firstFree(ClientInstance owner) {
        return session(owner).firstFree();
    }

    /** As {@link #firstFree}, for all instances of a key, and for a new one. */
    public long firstFreeOfKey(ClientId key) {
        long free = watermark(key);
        for (ClientSession session : sessionsOf(key)) {
            free = Math.max(free, session.firstFree());
        }
        return free;
    }

    /** The lowest operation number of an instance that has not expired. */
    public long floor(ClientInstance owner) {
        return session(owner).floor();
    }

    private boolean isReplica(ClientId client) {
        return replicas.contains(client) || isMember.test(client);
    }

    /** The memory that all sessions take. */
    long bytes() {
        return bytes;
    }

    @Override
    public List<Page> pages() {
        return pages.all();
    }

    /** The sessions, as the pages read them. */
    private final class Contents implements EntryPages.Entries<SessionKey, ClientSession> {
        @Override
        public ByteString encodeKey(SessionKey session) {
            ByteString key = session.owner().client().key().concat(Codec.LONG.encode(session.sequence()));
            return session.owner().id() == 0
                    ? key
                    : key.concat(Codec.LONG.encode(session.owner().id()));
        }

        @Override
        public @Nullable ClientSession get(SessionKey key) {
            if (key.sequence() > 0) {
                return evicted.get(key);
            }
            return key.owner().equals(ANYBODY) ? anybody : sessions.get(key.owner());
        }

        @Override
        public EntryPages.EncodedEntry encode(SessionKey key, ClientSession session) {
            return new EntryPages.EncodedEntry(ByteString.EMPTY, SessionCodec.encode(session, key.sequence()));
        }

        @Override
        public boolean canChange() {
            return true;
        }

        @Override
        public void placed(ClientSession session, Page page) {
            session.placedIn(page);
        }
    }

    @Override
    public void restore(List<Page> given) throws MalformedStateException {
        sessions.clear();
        byKey.clear();
        evicted.clear();
        byParty.clear();
        changing.clear();
        pages.clear();
        bytes = 0;

        opened = 0;
        List<ClientSession> placed = new ArrayList<>();
        for (SessionCodec.Stored stored : decode(given)) {
            if (stored.forgottenAt() > 0) {
                evicted.put(new SessionKey(stored.session().owner(), stored.forgottenAt()), stored.session());
            } else if (stored.session().owner().equals(ANYBODY)) {
                anybody = stored.session();
            } else {
                placed.add(stored.session());
            }
        }
        placed.sort(IDLE_FIRST);
        for (ClientSession restored : placed) {
            if (sessions.containsKey(restored.owner())) {
                throw new MalformedStateException("expected each instance once, got " + restored.owner() + " twice");
            }
            add(restored);
            enter(restored);
            noteIfLarge(restored);
            opened = Math.max(opened, restored.lastActive());
        }
        // This comes last, because the pages drop changed keys that have no entry.
        changed(ANYBODY);
        sessions.keySet().forEach(this::changed);
        evicted.keySet().forEach(pages::changed);
        sessions.values().stream()
                .filter(restored -> !restored.history().isEmpty())
                .sorted(Comparator.comparingLong(restored -> restored.history().newest()))
                .forEach(restored -> changing.put(restored.owner(), restored));
    }

    private static List<SessionCodec.Stored> decode(List<Page> pages) throws MalformedStateException {
        List<SessionCodec.Stored> sessions = new ArrayList<>();
        for (Page page : pages) {
            for (EntryPages.EncodedEntry entry : EntryPages.decode(page)) {
                sessions.add(SessionCodec.decode(entry.value()));
            }
        }
        return sessions;
    }
}
