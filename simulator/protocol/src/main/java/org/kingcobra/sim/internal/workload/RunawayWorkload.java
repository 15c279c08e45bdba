package org.kingcobra.sim.internal.workload;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.untyped.Context;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.request.RequestedOperation;
import org.kingcobra.bft.internal.storage.state.ReplicatedCell;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.status.Breaker;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.sim.internal.session.Actor;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.random.RandomStream;

/**
 * A counter whose handler sometimes hangs, on all replicas or on some. A command that runs although a circuit breaker covers it, or
 * that fails without one, shows in the next reply.
 */
public final class RunawayWorkload extends SingleServiceWorkload {
    private static final RequestedOperation COUNT = TextOperations.operation("count");
    private static final RequestedOperation COUNT_TOO = TextOperations.operation("count too");
    private static final RequestedOperation PING = TextOperations.operation("ping");
    private static final Reply PONG = Reply.done("pong");
    private static final int ONE_IN_READS = 4;

    public RunawayWorkload() {
        super("runaway", 3);
    }

    @Override
    public boolean hasRunawayHandlers() {
        return true;
    }

    @Override
    Mount mount() {
        return Mounts.of(TextOperations.TAG, "runaway", Counter::new);
    }

    @Override
    Actor actor(int client, Size size, RandomStream random) {
        return new Actor.Script(size, random, number -> number % 2 == 0 ? COUNT : COUNT_TOO) {
            @Override
            public Optional<RequestedOperation> question() {
                if (isDone() || random.below(ONE_IN_READS) > 0) {
                    return Optional.empty();
                }
                skip();
                return Optional.of(PING);
            }

            @Override
            public boolean needsAnswers() {
                return true;
            }
        };
    }

    @Override
    Model model() {
        return new Counting();
    }

    private static final class Counter implements Service {
        private final ReplicatedCell<Long> count;

        Counter(StateSpace space) {
            count = space.cell("count", Codec.LONG, 0L);
        }

        @Override
        public Reply read(ByteString query) {
            return PONG;
        }

        @Override
        public Reply apply(Ordered command, Context context) {
            if (command.payload().equals(PING.payload())) {
                return PONG;
            }
            count.set(count.get() + 1);
            return Reply.done(count.get().toString());
        }
    }

    private static final class Counting implements Model {
        private final List<Breaker> open = new ArrayList<>();
        private long count;

        @Override
        public void opened(List<Breaker> breakers) {
            open.addAll(breakers);
        }

        @Override
        public Optional<Reply> apply(int service, Ordered command) {
            CRC32C checksum = new CRC32C();
            checksum.update(command.payload().toByteArray());
            return open.reversed().stream() // The later of two that cover a command is the wider one.
                    .filter(each -> each.client().stream().allMatch(command.client()::equals)
                            && each.request().stream().allMatch(request -> request == checksum.getValue()))
                    .findFirst()
                    .map(each -> Reply.refused(
                            CoreStatus.CIRCUIT_BREAKER_OPEN,
                            CoreReason.BREAKER_OPEN.with(each.handler(), each.service(), each.batch())))
                    .or(() -> Optional.of(
                            command.payload().equals(PING.payload()) ? PONG : Reply.done(Long.toString(++count))));
        }
    }
}
