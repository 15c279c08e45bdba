package org.kingcobra.bft.internal.log;

/**
 * What a promise about regencies is about: of each topic the newest record says all.
 *
 * @param membership in which it binds; once the log is cut for a checkpoint of a later one it is of no account
 */
record RecordTopic(Kind kind, long membership) implements Comparable<RecordTopic> {
    /** What was promised. */
    enum Kind {
        STOPPED,
        LED,
        ENTERED
    }

    @Override
    public int compareTo(RecordTopic other) {
        int byMembership = Long.compare(membership, other.membership);
        return byMembership == 0 ? kind.compareTo(other.kind) : byMembership;
    }

    /** The least of a membership. */
    static RecordTopic firstOf(long membership) {
        return new RecordTopic(Kind.STOPPED, membership);
    }
}
