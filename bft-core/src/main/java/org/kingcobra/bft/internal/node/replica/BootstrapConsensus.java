package org.kingcobra.bft.internal.node.replica;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.kingcobra.bft.internal.message.Batch;
import org.kingcobra.bft.internal.message.Incarnation;
import org.kingcobra.bft.internal.message.LogRecord;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.order.Effect;
import org.kingcobra.bft.internal.order.Event;
import org.kingcobra.bft.internal.order.OrderSettings;
import org.kingcobra.bft.internal.order.OrderingReplica;
import org.kingcobra.bft.internal.order.Validation;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Genesis;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.model.SignatureCheck;

/**
 * One replica's part in starting a new group.
 *
 * <p>The replicas must agree on a unique id for their history, so that signatures from an earlier deployment with the
 * same keys cannot be replayed. They run a single instance of the ordering protocol, which decides on the
 * {@link BootToken}s of a quorum. Bootstrapping therefore tolerates f faulty replicas, like normal operation. This
 * class is deterministic and not thread-safe.
 */
final class BootstrapConsensus {
    /** The effects of the bootstrap. */
    interface Io {
        /** Sends a message to one other replica. It may get lost. */
        void send(int to, Message message);

        /** Returns when the record is on disk. */
        void log(LogRecord entry);
    }

    private final Genesis genesis;
    private final int id;
    private final SignatureCheck signatures;
    private final OrderingReplica order;
    private final Io io;
    private final SortedMap<Integer, ByteString> tokens = new TreeMap<>();
    private Optional<BootstrapProof> proof = Optional.empty();

    /**
     * @param timers the group's settings, of which the timeouts are used
     * @param records the log records from an earlier run of this replica
     */
    BootstrapConsensus(
            Genesis genesis,
            Identity identity,
            OrderSettings timers,
            List<LogRecord> records,
            SignatureCheck signatures,
            Io io) {
        this.genesis = genesis;
        this.id = genesis.replicas().indexOf(identity.id());
        this.signatures = signatures;
        this.io = io;
        this.order = new OrderingReplica(
                new OrderingReplica.Replica(BootstrapProof.founders(genesis, signatures), id, identity),
                timers.withWindow(1),
                new TokenValidation(),
                new Incarnation(
                        Digest.ZERO, Roster.genesis(genesis.size().n()), Optional.empty(), Optional.empty(), records));
    }

    /** On a replica's token, this one's included: keep it. On the Q-th: request that they bootstrap the history. */
    void token(int replica, ByteString token, long nowMicros) {
        int quorum = genesis.size().quorum();
        if (tokens.size() < quorum
                && replica < genesis.size().n()
                && BootToken.isSigned(token, genesis, genesis.replicas().get(replica), signatures)) {
            tokens.put(replica, token);
            if (tokens.size() == quorum) {
                var _ = order.submit(BootstrapProof.join(tokens), nowMicros);
            }
        }
    }

    /** A message of a peer, a change of a link, or the passing of time. */
    void handle(Event event, long nowMicros) {
        order.step(event, nowMicros).forEach(this::perform);
        order.step(new Event.Settled(), nowMicros).forEach(this::perform);
    }

    private void perform(Effect effect) {
        switch (effect) {
            case Effect.Append(var entry) -> io.log(entry);
            case Effect.Send(int to, var message) -> io.send(to, message);
            case Effect.Broadcast(var message) ->
                IntStream.range(0, genesis.size().n())
                        .filter(peer -> peer != id)
                        .forEach(peer -> io.send(peer, message));
            case Effect.Deliver(var decision, var batch) -> {
                if (decision.sequence() == 1) {
                    proof = Optional.of(
                            new BootstrapProof(decision, batch.envelopes().getFirst()));
                }
            }
            // These need a replicated state, which does not exist yet.
            case Effect.Behind _, Effect.Diverged _, Effect.Rejoin _, Effect.Stable _, Effect.Report _ -> {}
        }
    }

    /** Empty until this replica has seen the decision. */
    Optional<BootstrapProof> proof() {
        return proof;
    }

    /** A valid batch holds one list of tokens, and names this release. */
    private final class TokenValidation implements Validation {
        private boolean isValid(ByteString joined) {
            return BootstrapProof.release(joined) == Release.NUMBER
                    && BootstrapProof.areTokens(joined, genesis, signatures);
        }

        @Override
        public Verdict judge(Batch batch, long sequence) {
            return batch.envelopes().size() == 1 && isValid(batch.envelopes().getFirst())
                    ? Verdict.VALID
                    : Verdict.INVALID;
        }

        @Override
        public int forgedEnvelope(Batch batch) {
            throw new IllegalArgumentException("expected a batch that holds a forged envelope");
        }

        @Override
        public Batch proposable(Batch pending) {
            return pending.only(index -> index == 0);
        }

        @Override
        public Applicant admits(ByteString envelope, Digest digest) {
            return isValid(envelope)
                    ? Applicant.of(genesis.replicas().get(id))
                    : Applicant.refused("expected the tokens of a quorum");
        }

        @Override
        public boolean isSpent(ByteString envelope, Digest digest) {
            return false;
        }
    }
}
