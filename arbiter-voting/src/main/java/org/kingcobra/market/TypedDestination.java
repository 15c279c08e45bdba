package org.kingcobra.market;

import com.google.protobuf.ByteString;
import java.util.function.Predicate;
import org.kingcobra.bft.Answer.Done;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.Invocation;
import org.kingcobra.market.DeclaredDestinations.AdmitConsumer;
import org.kingcobra.market.DeclaredDestinations.DeclareDestination;
import org.kingcobra.market.MessagingCommands.Right;

/** The code that {@link Jobs} and {@link ServiceTopic} share. It runs within their service, and calls the market. */
final class TypedDestination<T> {
    /** Encoding a record costs a step for this many bytes, as in a map. */
    private static final int BYTES_PER_STEP = 4;

    private final Definition service;
    private final Right right;
    private final String name;
    private final RecordCodec<T> codec;
    private final Predicate<Requester> isConsumer;

    TypedDestination(Definition service, Right right, String name, Class<T> type, Predicate<Requester> isConsumer) {
        MarketArguments.name("queue or topic", name);
        this.service = service;
        this.right = right;
        this.name = name;
        this.isConsumer = isConsumer;
        codec = RecordCodec.of(type);
        // The map stays empty. It makes the type a part of the service's schema, which replicas and later releases must
        // match.
        var _ = service.map((right == Right.CLAIM ? "jobs-" : "topic-") + name, Done.class, type);
        service.requires(DeclareDestination.class);
    }

    boolean isNamed(String other) {
        return name.equals(other);
    }

    boolean isActive() {
        return service.isActive();
    }

    /** Creates the queue or topic unless it exists. */
    String marketName(Invocation call) {
        return call.call(new DeclareDestination(right, name));
    }

    ByteString encode(T value, Invocation call) {
        ByteString body = codec.encode(value, call.advanced().version());
        service.spend(body.size() / BYTES_PER_STEP);
        return body;
    }

    T decode(ByteString body) {
        service.spend(body.size() / BYTES_PER_STEP);
        return codec.readBack(body);
    }

    void requireConsumer(Invocation call) {
        call.require(isConsumer.test(call), MarketStatus.RIGHT_NOT_GRANTED, MarketReason.NOT_ADMITTED.with(name));
    }

    void check(ConsumerCheck check, Invocation call) {
        switch (check) {
            case ConsumerCheck.Use(String used) -> {
                if (isNamed(used)) {
                    requireConsumer(call);
                }
            }
            case ConsumerCheck.Join(String type, ByteString hashes) -> {
                if (type.equals(codec.name())) {
                    boolean isAdmitted = isConsumer.test(call);
                    call.require(
                            !isAdmitted || codec.fits(hashes, call.advanced().version()),
                            MarketStatus.SCHEMA_MISMATCH,
                            MarketReason.CONSUMER_RECORDS_DIFFER.with(type, name));
                    call.call(new AdmitConsumer(right, name, type, isAdmitted));
                }
            }
        }
    }
}
