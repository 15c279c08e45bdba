package org.kingcobra.bft.internal.engine;

import com.google.protobuf.ByteString;
import java.util.List;
import org.kingcobra.bft.EngineGuarantees;
import org.kingcobra.bft.GroupOptions.EngineSettings;

/** A running group of replicas' ordering layers. All methods are safe to call from any thread. */
public interface OrderingEngine extends AutoCloseable {
    EngineGuarantees guarantees();

    /**
     * Hands an envelope to every replica's ordering layer. Never throws for what the bytes are; drops them where a replica is crashed,
     * overloaded or closed: the client retries.
     */
    void submit(ByteString envelope);

    /** As {@link #submit(ByteString)}, to one replica alone. */
    void submit(int replica, ByteString envelope);

    /** Stops one replica abruptly, in mid-batch: its threads, sockets and timers. Idempotent; returns when it is mute. */
    void crash(int replica);

    /** Stops everything and returns when no thread, port or timer is left. Idempotent. */
    @Override
    void close();

    /** Starts groups of an engine that is not the library's own; found through {@link java.util.ServiceLoader}. */
    interface EngineProvider {
        /** The engine's name, as printed and as chosen by, such as {@code bftsmart}. */
        String name();

        /** Whether the optional dependencies of the engine are on the class path. */
        boolean isAvailable();

        /**
         * Starts one ordering layer for each replica and returns when the group can order.
         *
         * @throws EngineStartException if it cannot, with everything that was started stopped again
         */
        OrderingEngine start(List<? extends OrderedReplica> replicas, EngineSettings settings)
                throws EngineStartException;
    }

    /** A group could not be started; the message says which replica failed at what. */
    final class EngineStartException extends Exception {
        public EngineStartException(String message) {
            super(message);
        }

        public EngineStartException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /** One replica as its ordering engine sees it. */
    interface OrderedReplica {
        /**
         * External validity of one envelope: whether a correct replica may vote for a batch that holds these bytes. Total (never
         * throws, whatever the bytes), safe to call from any thread, a pure function of the bytes.
         */
        boolean admits(byte[] envelope);

        /**
         * Executes a decided batch. Called by one thread at a time, in order of sequence, each sequence exactly once. An
         * {@link Error} from here means that this replica must stop at once.
         */
        void deliver(DecidedBatch batch);

        /**
         * Envelopes of the batch that was delivered last which had no room in it for all of their operations, the same at all replicas: they are to
         * be ordered again at once.
         */
        default List<ByteString> unfinished() {
            return List.of();
        }

        /** The engine stopped this replica to keep it from harm, for example because its leader equivocated. Called at most once. */
        void halted(String reason);
    }
}
