package org.kingcobra.bft.internal.execution.untyped;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/** A piece of work that agreed time causes, instead of a client's command. */
public sealed interface DueWork {
    /** The client of work that belongs to no client. */
    ClientId NO_CLIENT = ClientId.keyless(Digest.of(ByteString.copyFromUtf8("kingcobra no client")));

    /** Names the work in the metrics, so it comes from a small, fixed set. */
    String label();

    /** Names the work in a circuit breaker. */
    default String handler() {
        return label();
    }

    /** A run of a timer, with the name and the encoding of its record. */
    record Timer(String name, ByteString body) implements DueWork {
        @Override
        public String label() {
            return name;
        }

        @Override
        public String handler() {
            return "timer " + name;
        }
    }

    /** The expiry of an entry's lease. */
    record Expiry(String map, Object key) implements DueWork {
        @Override
        public String label() {
            return "(expiry)";
        }

        @Override
        public String handler() {
            return "expiry " + map;
        }
    }

    /** The rewrite of one entry, for a migration or a new index. */
    record Migration(String map) implements DueWork {
        @Override
        public String label() {
            return "(migration)";
        }

        @Override
        public String handler() {
            return "migration " + map;
        }
    }

    /** Any other work of a service at a clock reading. */
    record Clock() implements DueWork {
        @Override
        public String label() {
            return "(clock)";
        }
    }
}
