package org.kingcobra.workload.consortium;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.request.ReadEvents;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.workload.consortium.FactoringApi.Bulletin;
import org.kingcobra.workload.consortium.FactoringApi.InvoiceChanged;
import org.kingcobra.workload.consortium.FactoringApi.Settled;

/** The model of a service's events: who may read them, which are retained, and the pages that a follower gets. */
final class ModelEvents {
    private static final String CHANGED = NamedRequest.topic(InvoiceChanged.class, "");
    private static final String BULLETIN = NamedRequest.topic(Bulletin.class, "");
    private static final String SETTLED = NamedRequest.topic(Settled.class, "");
    private static final int PAGE_BYTES = 16_000;
    private static final int HEADER_BYTES = 64;

    private final ModelJournal journal;
    private final List<ReadEvents.Event> all = new ArrayList<>();
    private final ModelJournal.Cell<Integer> dropped;
    private final ModelJournal.Cell<Optional<ReadEvents.Position>> recovered;

    ModelEvents(ModelJournal journal) {
        this.journal = journal;
        this.dropped = journal.cell(0);
        this.recovered = journal.cell(Optional.empty());
    }

    void recovered() {
        recovered.set(Optional.of(position(all.size())));
    }

    /** All events since the bootstrap, retained or not. */
    List<ReadEvents.Event> all() {
        return Collections.unmodifiableList(all);
    }

    ReadEvents.Position position(int number) {
        return number == 0 ? ReadEvents.Position.START : all.get(number - 1).position();
    }

    static boolean isGuarded(String topic, int version) {
        return topic.startsWith(CHANGED) || (topic.startsWith(BULLETIN) && version >= 3);
    }

    static boolean mayRead(Requester reader, String topic, int version) {
        if (topic.startsWith(NamedRequest.topic(CarelessService.Secret.class, ""))) {
            return false;
        }
        return !isGuarded(topic, version)
                || reader.party()
                        .filter(party -> topic.startsWith(BULLETIN) || topic.equals(CHANGED + "/" + party))
                        .isPresent();
    }

    void publish(String subject, Object value, ModelCall call) {
        String topic = NamedRequest.topic(value.getClass(), subject);
        ByteString body = RecordCodec.ofValue(value).encode(value);
        Digest.Hasher hash = Digest.hasher()
                .add(position(all.size()).hash())
                .add(call.sequence())
                .add(call.nowMicros())
                .add(call.client().key())
                .add(call.cause().instance())
                .add(call.cause().number());
        if (subject.isEmpty()) { // Every follower sees the hash, so it covers only public contents.
            hash.addSized(ByteString.copyFromUtf8(topic))
                    .add(isGuarded(topic, call.version()) ? ByteString.EMPTY : body);
        }
        var event = new ReadEvents.Event(
                new ReadEvents.Position(
                        all.size() + 1L, withBranch(hash.digest().bytes().asReadOnlyByteBuffer())),
                call.nowMicros(),
                topic,
                body);
        journal.add(all, event);
        // After a version has lowered the retention, each event displaces twice its own size.
        long leastBytes = retainedBytes() - 2L * ModelStorage.chargeFor(sizeOf(event));
        while (all.size() - dropped.get() > 1
                && retainedBytes() > leastBytes
                && (all.size() - dropped.get() > Factoring.retainedEvents(call.version())
                        || retainedBytes() > Factoring.retainedBytes(call.version()))) {
            dropped.set(dropped.get() + 1);
        }
    }

    /** The first event of each group names its branch in the last four bytes, and later events repeat them. */
    private long withBranch(ByteBuffer digest) {
        ReadEvents.Position last = position(all.size());
        ByteBuffer hash = ByteBuffer.allocate(Long.BYTES).putLong(digest.getLong());
        return all.isEmpty() || recovered.get().equals(Optional.of(last))
                ? hash.putShort(6, (short) (last.hash() >> 48)).getLong(0)
                : hash.putInt(4, (int) last.hash()).getLong(0);
    }

    private static boolean leadsTo(ReadEvents.Position kept, ReadEvents.Position lost) {
        boolean isSameBranch = (int) lost.hash() == (int) kept.hash();
        boolean forksThere = (short) lost.hash() == (short) (kept.hash() >> 48);
        return kept.number() < lost.number() && (isSameBranch || forksThere);
    }

    private static int sizeOf(ReadEvents.Event event) {
        return HEADER_BYTES + event.topic().length() + event.body().size();
    }

    long retainedBytes() {
        return all.subList(dropped.get(), all.size()).stream()
                .mapToLong(event -> ModelStorage.chargeFor(sizeOf(event)))
                .sum();
    }

    /** Each guard of this service admits a client of any party to that party's events. */
    ReadEvents.Page read(ReadEvents query, ModelCall call) {
        boolean hasGuard =
                query.topics().stream().anyMatch(topic -> topic.endsWith("/") && isGuarded(topic, call.version()));
        return page(query, call)
                .withRestriction(hasGuard
                        && call.caller().party().isEmpty()
                        && !call.caller().viewsParty());
    }

    private ReadEvents.Page page(ReadEvents query, ModelCall call) {
        RefusedException.unless(
                call.version() >= 2 || !query.topics().stream().allMatch(topic -> topic.startsWith(SETTLED)),
                CoreStatus.MALFORMED_COMMAND);
        String first = query.topics().get(0); // The only hash that is generated is that of InvoiceChanged.
        RefusedException.unless(
                query.hashes().isEmpty()
                        || first.startsWith(CHANGED)
                        || (first.startsWith(SETTLED) && call.version() < 2),
                CoreStatus.TYPES_DIFFER);
        RefusedException.unless(
                query.topics().stream()
                        .allMatch(topic -> topic.endsWith("/") || mayRead(call.caller(), topic, call.version())),
                CoreStatus.NOT_A_READER);
        ReadEvents.Position oldest = position(dropped.get());
        ReadEvents.Position after = switch (query.start()) {
            case POSITION -> query.after();
            case OLDEST -> oldest;
            case NEWEST -> position(all.size());
        };
        if (after.number() < dropped.get()) {
            return new ReadEvents.Page(ReadEvents.Outcome.BEYOND_RETENTION, List.of(), oldest);
        } else if (after.number() > all.size()
                || !position((int) after.number()).equals(after)) {
            return new ReadEvents.Page(
                    ReadEvents.Outcome.OTHER_HISTORY,
                    List.of(),
                    oldest,
                    recovered.get().filter(kept -> leadsTo(kept, after)));
        }
        List<ReadEvents.Event> found = new ArrayList<>();
        int bytes = 0;
        for (int examined = (int) after.number(); examined < all.size(); examined++) {
            String topic = all.get(examined).topic();
            if (query.topics().contains(topic)
                    || (query.topics().contains(topic.split("/", 2)[0] + "/")
                            && mayRead(call.caller(), topic, call.version()))) {
                bytes += sizeOf(all.get(examined));
                if (bytes > PAGE_BYTES) {
                    return new ReadEvents.Page(ReadEvents.Outcome.MORE, found, position(examined));
                }
                found.add(all.get(examined));
            }
        }
        return new ReadEvents.Page(ReadEvents.Outcome.CAUGHT_UP, found, position(all.size()));
    }
}
