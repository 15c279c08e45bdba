package org.kingcobra.bench.compare;

/**
 * A group to measure. A JVM keeps one group for each distinct specification.
 *
 * @param isSynced whether an answer waits for fsync
 * @param linkMillis the one-way delay of every link, also between clients and replicas; for KingCobra over TLS only
 */
public record GroupSpec(Kind kind, int replicas, boolean isSynced, int linkMillis) {
    /** How late the slow replica of {@link Kind#SLOW_LEADER} proposes. */
    public static final int PROPOSAL_DELAY_MILLIS = 200;

    /** The system, and how it is deployed. */
    public enum Kind {
        /** KingCobra with its default options, over loopback TLS. */
        TLS,
        /** As {@link #TLS}, with a typed service and the ledger. */
        APPLICATION,
        /** As {@link #TLS}, with the ledger and the market. */
        MARKET,
        /** KingCobra without sockets or files. */
        EMBEDDED,
        /** As {@link #EMBEDDED}, but the links delay the proposals of the first leader. */
        SLOW_LEADER,
        BFTSMART,
        /** As {@link #BFTSMART}, but each client signs its requests. */
        BFTSMART_SIGNED,
        RATIS,
        JRAFT,
        /** One broker with a persistent queue. */
        ACTIVEMQ
    }

    /** A single broker, or a group that tolerates one fault and whose links have no delay. */
    public static GroupSpec of(Kind kind, boolean isSynced) {
        int replicas = switch (kind) {
            case ACTIVEMQ -> 1;
            case RATIS, JRAFT -> 3;
            default -> 4;
        };
        return new GroupSpec(kind, replicas, isSynced, 0);
    }

    String encode() {
        return kind + "," + replicas + "," + isSynced + "," + linkMillis;
    }

    static GroupSpec decode(String text) {
        String[] fields = text.split(",", -1);
        return new GroupSpec(
                Kind.valueOf(fields[0]),
                Integer.parseInt(fields[1]),
                Boolean.parseBoolean(fields[2]),
                Integer.parseInt(fields[3]));
    }
}
