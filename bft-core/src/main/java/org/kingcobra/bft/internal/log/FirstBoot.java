package org.kingcobra.bft.internal.log;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.Durability;
import org.kingcobra.bft.internal.log.Recovered.Damage;
import org.kingcobra.bft.internal.log.Recovered.LoggedIncarnation;

/**
 * Tells a replica's first start from one after it lost its memory (rule 10): setting a replica up writes a token,
 * and its first start removes it before the first message, in every {@link Durability}. Without the token, a replica
 * without its votes must not vote.
 */
public final class FirstBoot {
    /** The nonce of a replica's first incarnation. */
    public static final ByteString FIRST_INCARNATION = ByteString.EMPTY;

    /** The name of the token's file. */
    public static final String TOKEN = "first-boot";

    private static final ByteString CONTENT = ByteString.copyFromUtf8("this replica was never started\n");

    private FirstBoot() {}

    /** How a replica starts. */
    public enum Start {
        /** It has never sent anything. */
        FIRST_INCARNATION,
        /** It goes on from its records, in the incarnation that it was in. */
        CONTINUED,
        /** It does not know what it has sent: it is to begin an incarnation with a nonce of its own and to rejoin (rule 11). */
        AMNESIAC,
        /** There is no room for the first record: nothing has happened, to be tried again. */
        REFUSED
    }

    /** Sets a replica up; the storage is to be synced before it is started. */
    public static Storage.Outcome init(Storage storage) {
        return storage.append(TOKEN, CONTENT);
    }

    /**
     * Decides how the replica starts and prepares for it; the {@link WriteBarrier} keeps its messages back until the token is
     * gone from the disk. A token beside a log with records was to be removed and came back: the log is believed. A log is
     * believed to hold all votes only if it vouches for that: because they waited for it, or because the replica was stopped in good order.
     * One that votes will not wait for, or that will not be written, is told so first, lest it be believed later.
     */
    public static Start start(Storage storage, ReplicaLog.Opened opened, Durability durability) {
        boolean hasToken = storage.files().contains(TOKEN);
        Start start = decide(storage, opened.recovered(), durability);
        boolean hasLog = opened.recovered().damage() != Damage.EMPTY;
        if (start == Start.FIRST_INCARNATION && (hasLog || durability != Durability.MEMORY)) {
            Storage.Outcome outcome = opened.log().beginIncarnation(FIRST_INCARNATION, durability);
            if (outcome != Storage.Outcome.WRITTEN) {
                return Start.REFUSED;
            }
        }
        boolean isTrusted = start == Start.CONTINUED && durability == Durability.ASYNC;
        if (isTrusted && opened.log().vouch(false) != Storage.Outcome.WRITTEN) {
            return Start.REFUSED;
        }
        if (hasToken) {
            opened.log().deleteOnceSynced(TOKEN);
        }
        return start;
    }

    /** How the replica would start, if there is room. Changes no file. */
    public static Start decide(Storage storage, Recovered recovered, Durability durability) {
        boolean hasToken = storage.files().contains(TOKEN);
        boolean hasRecords = !recovered.records().isEmpty();
        if (hasToken && !hasRecords && recovered.damage() != Damage.DAMAGED) {
            return Start.FIRST_INCARNATION;
        }
        boolean knowsItsVotes = durability != Durability.MEMORY
                && recovered.damage().isComplete()
                && recovered.incarnation().filter(LoggedIncarnation::isDurable).isPresent();
        return knowsItsVotes ? Start.CONTINUED : Start.AMNESIAC;
    }
}
