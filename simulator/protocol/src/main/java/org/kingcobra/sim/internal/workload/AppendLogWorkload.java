package org.kingcobra.sim.internal.workload;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.StateMachine;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.sim.internal.event.Model;
import org.kingcobra.sim.internal.session.Actor;
import org.kingcobra.sim.internal.session.Actor.Script;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.random.RandomStream;

/**
 * An append-only list, written as a plain state machine. Each reply has the line's position and a digest of all lines
 * so far.
 */
public final class AppendLogWorkload extends SingleServiceWorkload {
    private static final int LINE_BYTES_MAX = 200;

    public AppendLogWorkload() {
        super("append-log", 4);
    }

    @Override
    Mount mount() {
        return Mount.of(Log::new);
    }

    @Override
    Actor actor(int client, Size size, RandomStream random) {
        return new Script(
                size,
                random,
                number -> TextOperations.operation(client + "." + number + "x".repeat(random.below(LINE_BYTES_MAX))));
    }

    @Override
    Model model() {
        List<Digest> chain = new ArrayList<>(List.of(Digest.ZERO));
        return (service, command) -> Optional.of(modeled(chain, command));
    }

    /** @param chain at each index, the digest of that many lines */
    private static Reply modeled(List<Digest> chain, Ordered command) {
        int lines = chain.size();
        chain.add(
                Digest.hasher().add(chain.get(lines - 1)).add(command.payload()).digest());
        return Reply.done(lines + " " + chain.get(lines).abbreviated());
    }

    /** The number of lines and the digest of all. */
    private static final class Log implements StateMachine {
        private long count;
        private Digest chain = Digest.ZERO;

        @Override
        public Reply apply(Ordered command) {
            count++;
            chain = Digest.hasher().add(chain).add(command.payload()).digest();
            return Reply.done(count + " " + chain.abbreviated());
        }

        @Override
        public ByteString snapshot() {
            return ByteString.copyFromUtf8(Long.toString(count)).concat(chain.bytes());
        }

        @Override
        public void restore(ByteString snapshot) {
            int digits = snapshot.size() - Digest.BYTES;
            count = Long.parseLong(snapshot.substring(0, digits).toStringUtf8());
            chain = new Digest(snapshot.substring(digits));
        }
    }
}
