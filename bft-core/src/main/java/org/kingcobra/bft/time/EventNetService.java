package org.kingcobra.bft.time;

import static com.google.common.base.Preconditions.checkArgument;
import static org.kingcobra.bft.model.Invariants.check;

import com.google.common.base.Utf8;
import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.DiscardUnknownFieldsParser;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.stream.IntStream;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Service;
import org.kingcobra.bft.internal.wire.NetAppend;
import org.kingcobra.bft.internal.wire.NetCommand;
import org.kingcobra.bft.internal.wire.NetDefinition;
import org.kingcobra.bft.internal.wire.NetEntry;
import org.kingcobra.bft.internal.wire.NetKey;
import org.kingcobra.bft.internal.wire.NetPage;
import org.kingcobra.bft.internal.wire.NetQuery;
import org.kingcobra.bft.internal.wire.NetSummary;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.Leases;
import org.kingcobra.bft.state.ReplicatedCell;
import org.kingcobra.bft.state.ReplicatedMap;
import org.kingcobra.bft.state.StateSpace;
import org.kingcobra.bft.state.WorkMeter;

/**
 * EventNet as a replicated timestamp service. A net has a fixed list of processes, each written by one client.
 * An event follows the previous event of its process and the causes that its writer names. Replicas compute the stamps,
 * so a writer can omit a cause but cannot forge a clock or name a future event. A stamp never changes.
 *
 * <p>A net never fills up: each process keeps its newest events within an equal share of {@link #NET_BYTES_MAX}.
 * Nets hold their places by {@link Leases}. Use it through {@link EventNetClient}.
 */
public final class EventNetService implements Service {
    public static final int TAG = 7;
    public static final String NAME = "eventnet";

    public static final int PROCESSES_MAX = 64;
    public static final int CAUSES_MAX = 64;

    /** Of a net's name and of an event's name. */
    public static final int NAME_CHARACTERS_MAX = 200;

    /** Of an event's vertex line in UTF-8. */
    public static final int EVENT_BYTES_MAX = 1_024;

    public static final int NET_BYTES_MAX = 2 << 20;

    /** 64 nets, 8 for each owner. A net lapses after 30 days without a new event, and counts as in use for one day. */
    public static final Leases.Terms PLACES = new Leases.Terms(64, 8, 30 * 86_400_000_000L, 86_400_000_000L);

    static final String REMOVALS_TOPIC = "eventnet/removals";

    private static final int PAGE_EVENTS_MAX = 128;

    /** What an event counts beside its encoding. It also keeps the removal of a net within one client's share of a batch. */
    private static final int ENTRY_BYTES = 256;

    private static final int COMMAND_STEPS = 512;
    private static final int COMMAND_BYTE_STEPS = 8;

    /** To find an event and copy or decode it. */
    private static final int EVENT_STEPS = 128;

    /** To decode and merge one component of a vector clock. */
    private static final int COMPONENT_STEPS = 12;

    private record Key(long net, int process, long number) implements Comparable<Key> {
        static final Comparator<Key> ORDER = Comparator.comparingLong(Key::net)
                .thenComparingInt(Key::process)
                .thenComparingLong(Key::number);
        static final Codec<Key> CODEC = Codec.message(
                NetKey.parser(),
                key -> NetKey.newBuilder()
                        .setNet(key.net)
                        .setProcess(key.process)
                        .setNumber(key.number)
                        .build(),
                key -> new Key(key.getNet(), key.getProcess(), key.getNumber()));

        @Override
        public int compareTo(Key other) {
            return ORDER.compare(this, other);
        }
    }

    private final WorkMeter work;
    private final Leases<Long> places;
    private final ReplicatedCell<Long> created;
    private final ReplicatedMap<Long, NetDefinition> nets;
    private final ReplicatedMap<Key, ByteString> events;

    /** By process, under number 0. */
    private final ReplicatedMap<Key, Long> keptBytes;

    private EventNetService(StateSpace space) {
        work = space.work();
        places = new Leases<>(space, "nets", Codec.LONG, PLACES);
        created = space.cell("nets.created", Codec.LONG, 0L);
        nets = space.map("nets", Codec.LONG, Codec.message(NetDefinition.parser(), net -> net, net -> net));
        events = space.map(
                "events", Key.CODEC, Codec.message(BytesValue.parser(), BytesValue::of, BytesValue::getValue));
        keptBytes = space.map("events.bytes", Key.CODEC, Codec.LONG);
    }

    /** It needs no other service. Above a ledger, scarce places go to the clients with the most money. */
    public static Mount mount() {
        return new Mount(TAG, NAME, EventNetService::new);
    }

    @Override
    public Reply apply(Ordered command, Context context) {
        work.spend(COMMAND_STEPS + (long) COMMAND_BYTE_STEPS * command.payload().size());
        try {
            NetCommand decoded =
                    DiscardUnknownFieldsParser.wrap(NetCommand.parser()).parseFrom(command.payload());
            checkArgument(decoded.toByteString().equals(command.payload()));
            return switch (decoded.getCommandCase()) {
                case CREATE -> create(decoded.getCreate(), command, context);
                case APPEND -> append(decoded.getAppend(), command);
                case DELETE -> delete(decoded.getDelete(), command.client(), context);
                case COMMAND_NOT_SET -> Reply.malformed("expected create, append or delete");
            };
        } catch (InvalidProtocolBufferException
                | IllegalArgumentException e) { // a library's text is no part of the state
            return Reply.malformed("expected a canonical NetCommand with valid keys, names and event ids");
        }
    }

    private Reply create(NetDefinition definition, Ordered command, Context context) {
        int processes = definition.getWritersCount();
        if (processes < 1 || processes > PROCESSES_MAX || definition.getName().length() > NAME_CHARACTERS_MAX) {
            return Reply.malformed("expected 1 to " + PROCESSES_MAX + " processes and a name of at most "
                    + NAME_CHARACTERS_MAX + " characters");
        }
        checkArgument(definition.getWritersList().stream().allMatch(key -> key.size() == ClientId.BYTES));
        for (Map.Entry<Long, NetDefinition> net : nets.view().entrySet()) {
            if (net.getValue().getName().equals(definition.getName()) && isOwner(command.client(), net.getKey())) {
                return net.getValue().equals(definition)
                        ? summary(net.getKey())
                        : Reply.refused(EventNetStatus.NET_NAME_TAKEN);
            }
        }
        long net = created.get() + 1;
        Leases.Outcome<Long> place = places.open(net, command.client(), command.agreedTimeMicros(), context::stake);
        if (place.admission() != Leases.Admission.ADMITTED) {
            return Reply.refused(
                    place.admission() == Leases.Admission.FULL
                            ? EventNetStatus.TOO_MANY_NETS
                            : EventNetStatus.NET_QUOTA_EXHAUSTED);
        }
        place.displaced().ifPresent(displaced -> erase(displaced, context));
        created.set(net);
        nets.put(net, definition);
        return summary(net);
    }

    private Reply append(NetAppend append, Ordered command) {
        long net = append.getNet();
        int process = append.getProcess();
        NetEvent event = NetEvent.parse(append.getEvent());
        if (append.getCausesCount() > CAUSES_MAX
                || Utf8.encodedLength(append.getEvent()) > EVENT_BYTES_MAX
                || event.name().length() > NAME_CHARACTERS_MAX) {
            return Reply.malformed("expected at most " + CAUSES_MAX + " causes, " + EVENT_BYTES_MAX
                    + " bytes of text and a name of " + NAME_CHARACTERS_MAX + " characters");
        }
        if (!nets.contains(net)) {
            return Reply.refused(EventNetStatus.NET_UNKNOWN);
        }
        List<ByteString> writers = nets.get(net).orElseThrow().getWritersList();
        if (process < 0
                || process >= writers.size()
                || !writers.get(process).equals(command.client().key())) {
            return Reply.refused(EventNetStatus.NOT_THE_WRITER);
        }
        Set<EventId> causes = new LinkedHashSet<>();
        long previous = newest(net, process);
        if (previous > 0) {
            causes.add(new EventId(process, previous));
        }
        append.getCausesList().forEach(cause -> causes.add(EventNetCommands.decode(cause)));
        work.spend((causes.size() + 1L) * (EVENT_STEPS + COMPONENT_STEPS * (long) writers.size()));
        List<EventStamp> stamps = new ArrayList<>();
        for (EventId cause : causes) {
            Optional<ByteString> entry = events.get(new Key(net, cause.process(), cause.number()));
            if (entry.isEmpty()) {
                return absent(net, cause);
            }
            stamps.add(RecordedEvent.stampOf(EventNetCommands.parseTrusted(NetEntry.parser(), entry.get())));
        }
        EventStamp stamp = EventStamp.after(stamps, process);
        check(stamp.count(process) == previous + 1, "event %s follows number %s", stamp.id(), previous);
        ByteString entry = new RecordedEvent(
                        event, List.copyOf(causes), stamp, command.sequence(), command.agreedTimeMicros())
                .encode();
        keep(new Key(net, process, previous + 1), entry, NET_BYTES_MAX / writers.size());
        places.use(net, command.agreedTimeMicros());
        return Reply.done(entry);
    }

    /** Only the process's own events make room, so no writer can push out another's. */
    private void keep(Key key, ByteString entry, int shareBytes) {
        events.put(key, entry);
        Key process = new Key(key.net, key.process, 0);
        long bytes = keptBytes.getOrDefault(process, 0L) + ENTRY_BYTES + entry.size();
        while (bytes > shareBytes) {
            Key oldest = eventsOf(key.net, key.process).firstKey();
            check(oldest.number < key.number, "one event of %s bytes exceeds a share", entry.size());
            bytes -= ENTRY_BYTES + events.get(oldest).orElseThrow().size();
            events.remove(oldest);
        }
        keptBytes.put(process, bytes);
    }

    private Reply delete(long net, ClientId client, Context context) {
        if (!isOwner(client, net)) {
            return Reply.refused(nets.contains(net) ? EventNetStatus.NOT_THE_NET_OWNER : EventNetStatus.NET_UNKNOWN);
        }
        places.close(net);
        erase(net, context);
        return Reply.DONE;
    }

    private boolean isOwner(ClientId client, long net) {
        return places.owner(net).equals(Optional.of(client));
    }

    /** Removes at most one lapsed net. */
    @Override
    public void onTime(Ordered cause, Context context) {
        for (long net : places.lapsed(cause.agreedTimeMicros(), 1)) {
            places.close(net);
            erase(net, context);
        }
    }

    private void erase(long net, Context context) {
        for (ReplicatedMap<Key, ?> map : List.of(events, keptBytes)) {
            List.copyOf(map.view()
                            .subMap(new Key(net, 0, 0), new Key(net + 1, 0, 0))
                            .keySet())
                    .forEach(map::remove);
        }
        nets.remove(net);
        context.publish(REMOVALS_TOPIC, Codec.LONG.encode(net));
    }

    @Override
    public Reply read(ByteString query) {
        work.spend(COMMAND_STEPS + (long) COMMAND_BYTE_STEPS * query.size());
        try {
            NetQuery decoded = NetQuery.parseFrom(query);
            if (!nets.contains(decoded.getNet())) {
                return Reply.refused(EventNetStatus.NET_UNKNOWN);
            }
            return decoded.hasFirst()
                    ? page(decoded.getNet(), EventNetCommands.decode(decoded.getFirst()), decoded.getLastNumber())
                    : summary(decoded.getNet());
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return Reply.malformed("expected a NetQuery with a range of event numbers from 1");
        }
    }

    private Reply summary(long net) {
        List<ByteString> writers = nets.get(net).orElseThrow().getWritersList();
        work.spend((long) EVENT_STEPS * writers.size());
        NetSummary.Builder summary = NetSummary.newBuilder().setNet(net).addAllWriters(writers);
        IntStream.range(0, writers.size()).forEach(process -> summary.addNewest(newest(net, process)));
        return Reply.done(summary.build().toByteString());
    }

    private Reply page(long net, EventId first, long lastNumber) {
        checkArgument(first.number() <= lastNumber);
        Key last = new Key(net, first.process(), lastNumber);
        if (!events.contains(last)) {
            return absent(net, new EventId(first.process(), lastNumber));
        }
        NetPage.Builder page = NetPage.newBuilder();
        Iterator<ByteString> entries = events.view()
                .subMap(new Key(net, first.process(), first.number()), true, last, true)
                .values()
                .iterator();
        while (entries.hasNext() && page.getEntriesCount() < PAGE_EVENTS_MAX) {
            work.spend(EVENT_STEPS);
            page.addEntries(entries.next());
        }
        return Reply.done(page.build().toByteString());
    }

    private Reply absent(long net, EventId event) {
        boolean wasRecorded = event.number() <= newest(net, event.process());
        return Reply.refused(
                wasRecorded ? EventNetStatus.EVENT_FORGOTTEN : EventNetStatus.EVENT_UNKNOWN, "event " + event);
    }

    private long newest(long net, int process) {
        SortedMap<Key, ByteString> kept = eventsOf(net, process);
        return kept.isEmpty() ? 0 : kept.lastKey().number;
    }

    private SortedMap<Key, ByteString> eventsOf(long net, int process) {
        return events.view().subMap(new Key(net, process, 0), new Key(net, process, Long.MAX_VALUE));
    }
}
