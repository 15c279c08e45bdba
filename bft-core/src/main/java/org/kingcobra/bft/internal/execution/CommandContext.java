package org.kingcobra.bft.internal.execution;

import static com.google.common.base.Preconditions.checkState;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Context;
import org.kingcobra.bft.Context.DomainEvent;
import org.kingcobra.bft.HostStatus;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Service;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.state.Codec;
import org.kingcobra.bft.state.WorkMeter;

/** One command on its way through the services: what they emit is heard above, what they publish waits for the end. */
final class CommandContext {
    /** Something to push to the subscribers of a topic. */
    record Publication(String topic, ByteString payload) {
        Publication {
            Codec.STRING.check(requireNonNull(topic, "expected a topic"));
            requireNonNull(payload, "expected a payload");
        }
    }

    private record Emitted(int emitter, DomainEvent event) {
        Emitted {
            requireNonNull(event, "expected an event");
        }
    }

    /** What it costs to tell one service above of an event, to publish one, and each so many bytes of it. */
    private static final int EMIT_STEPS = 4;

    private static final int PUBLISH_STEPS = 64;
    private static final int PUBLISHED_BYTES_PER_STEP = 32;

    private final MountedServices services;
    private final WorkMeter work;
    private final Configurations configurations;
    private final Ordered command;
    private final List<Emitted> emitted = new ArrayList<>();
    private final List<Publication> publications = new ArrayList<>();
    private long publishedBytes;
    private boolean isUndoable = true;

    CommandContext(ReplicaHost.Parts parts, Ordered command) {
        this.services = parts.services();
        this.work = parts.journal().work();
        this.configurations = parts.state().configurations;
        this.command = command;
    }

    /** Whether the journal holds all that the services which took part may have changed. */
    boolean isUndoable() {
        return isUndoable;
    }

    /** What is going on, for people. */
    @Override
    public String toString() {
        return "operation " + command.operation().number() + " of " + command.client() + " in batch "
                + command.sequence() + ", at agreed time " + command.agreedTimeMicros() + " us";
    }

    private Service enter(int position) {
        isUndoable &= services.isJournaled(position);
        return services.at(position);
    }

    /** Executes the command in the service at a position and lets those above hear what follows from it. */
    Reply apply(int position) {
        Reply reply = enter(position).apply(command, new View(position));
        return reply.effective() ? heardAbove(reply) : reply;
    }

    /** Tells the service at a position that agreed time advanced. */
    Reply tellTime(int position) {
        enter(position).onTime(command, new View(position));
        return heardAbove(Reply.DONE);
    }

    List<Publication> publications() {
        return publications;
    }

    private Reply heardAbove(Reply reply) {
        for (int heard = 0; heard < emitted.size(); heard++) { // A listener may emit further events.
            Emitted next = emitted.get(heard);
            for (int position = next.emitter + 1; position < services.count(); position++) {
                Reply answer = enter(position).on(next.event, command, new View(position));
                if (!answer.effective()) {
                    return answer;
                }
            }
        }
        return reply;
    }

    /** The context as one service sees it. */
    private final class View implements Context {
        private final int position;

        View(int position) {
            this.position = position;
        }

        @Override
        public <S extends Service> S service(Class<S> type) {
            return type.cast(enter(services.below(position, type)));
        }

        @Override
        public Reply forward(int service, ByteString payload) {
            int below = services.position(service).orElse(position);
            if (below >= position) {
                return Reply.refused(HostStatus.UNKNOWN_SERVICE);
            }
            Ordered inner = new Ordered(
                    command.sequence(),
                    command.index(),
                    command.operation(),
                    payload,
                    command.agreedTimeMicros(),
                    command.origin());
            return enter(below).apply(inner, new View(below));
        }

        @Override
        public long stake(ClientId client) {
            return services.stakesBelow(position)
                    .map(registry -> registry.stake(client))
                    .orElse(0L);
        }

        @Override
        public Optional<ConfigurationChain> configurations() {
            return Optional.of(configurations.chain());
        }

        @Override
        public void emit(DomainEvent event) {
            checkState(
                    emitted.size() < Limits.EVENTS_PER_COMMAND_MAX,
                    "expected at most %s events in one command",
                    Limits.EVENTS_PER_COMMAND_MAX);
            work.spend((long) EMIT_STEPS * (services.count() - position));
            emitted.add(new Emitted(position, event));
        }

        @Override
        public void publish(String topic, ByteString payload) {
            checkState(
                    publications.size() < Limits.PUBLICATIONS_PER_COMMAND_MAX,
                    "expected at most %s publications in one command",
                    Limits.PUBLICATIONS_PER_COMMAND_MAX);
            publishedBytes += payload.size();
            checkState(
                    publishedBytes <= Limits.PUBLICATION_BYTES_PER_COMMAND_MAX,
                    "expected at most %s bytes published in one command",
                    Limits.PUBLICATION_BYTES_PER_COMMAND_MAX);
            work.spend(PUBLISH_STEPS + payload.size() / PUBLISHED_BYTES_PER_STEP);
            publications.add(new Publication(topic, payload));
        }
    }
}
