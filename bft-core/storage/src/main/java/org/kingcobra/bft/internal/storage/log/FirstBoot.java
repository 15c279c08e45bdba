package org.kingcobra.bft.internal.storage.log;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.internal.storage.log.RecoveryResult.Damage;
import org.kingcobra.bft.internal.storage.log.RecoveryResult.LoggedIncarnation;

/**
 * Distinguishes a replica's first start from a restart after the loss of its files.
 *
 * <p>The log is empty in both cases, but a replica that has lost its log could contradict its earlier votes. Setup
 * therefore writes a token file, which the first start deletes before sending any message, in every {@link LogMode}
 * mode. A replica that finds neither the token nor its votes must not vote. See rule 10 in
 * {@code docs/internals/protocol.md}.
 */
public final class FirstBoot {
    /** The nonce of a replica's first incarnation. */
    public static final ByteString FIRST_INCARNATION = ByteString.EMPTY;

    /** The name of the token's file. */
    public static final String TOKEN = "first-boot";

    private static final ByteString CONTENT = ByteString.copyFromUtf8("this replica was never started\n");

    private FirstBoot() {}

    /** The ways in which a replica starts. */
    public enum Start {
        /** The replica has never sent anything. */
        FIRST_INCARNATION,
        /** The replica continues its incarnation from its records. */
        CONTINUED,
        /** The replica does not know its earlier votes. It must begin a new incarnation and rejoin (rule 11). */
        AMNESIAC,
        /** The disk has no space for the first record. Nothing has changed, so the start can be tried again. */
        REFUSED
    }

    /** Writes the token. The caller must sync the storage before the replica starts. */
    public static Storage.Outcome init(Storage storage) {
        return storage.append(TOKEN, CONTENT);
    }

    /**
     * Decides how the replica starts, and prepares its log. The {@link WriteBarrier} holds back its messages until the
     * token is gone from the disk.
     *
     * <p>If a token lies beside a log with records, a crash has undone its removal, and the log counts. A log counts as
     * complete only if its header says so: the votes waited for the disk, or the replica stopped cleanly. If votes will
     * not wait, that mark is cleared first, so that a later start does not trust the log.
     */
    public static Start start(Storage storage, ReplicaLog.Opened opened, LogMode mode) {
        boolean hasToken = storage.files().contains(TOKEN);
        Start start = decide(storage, opened.recovered(), mode);
        boolean hasLog = opened.recovered().damage() != Damage.EMPTY;
        if (start == Start.FIRST_INCARNATION && (hasLog || mode != LogMode.MEMORY)) {
            Storage.Outcome outcome = opened.log().beginIncarnation(FIRST_INCARNATION, mode);
            if (outcome != Storage.Outcome.WRITTEN) {
                return Start.REFUSED;
            }
        }
        boolean isTrusted = start == Start.CONTINUED && mode == LogMode.ASYNC;
        if (isTrusted && opened.log().vouch(false) != Storage.Outcome.WRITTEN) {
            return Start.REFUSED;
        }
        if (hasToken) {
            opened.log().deleteOnceSynced(TOKEN);
        }
        return start;
    }

    /** How the replica would start if the disk has space. It changes no file. */
    public static Start decide(Storage storage, RecoveryResult recovered, LogMode mode) {
        boolean hasToken = storage.files().contains(TOKEN);
        boolean hasRecords = !recovered.records().isEmpty();
        if (hasToken && !hasRecords && recovered.damage() != Damage.DAMAGED) {
            return Start.FIRST_INCARNATION;
        }
        boolean knowsItsVotes = mode != LogMode.MEMORY
                && recovered.damage().isComplete()
                && recovered.incarnation().filter(LoggedIncarnation::isDurable).isPresent();
        return knowsItsVotes ? Start.CONTINUED : Start.AMNESIAC;
    }
}
