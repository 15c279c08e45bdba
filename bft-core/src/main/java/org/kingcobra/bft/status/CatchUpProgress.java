package org.kingcobra.bft.status;

import java.util.Locale;

/**
 * How far a replica has come in one stage of catching up with its peers (docs/internals/state-transfer.md).
 *
 * @param done the bytes that it has fetched, or in {@link Stage#REPLAY} its last executed batch
 * @param total an estimate of all bytes that it must fetch, or 0 if there is none yet. In {@link Stage#REPLAY} it is the
 *     batch that f+1 replicas have reached, which grows while the group works
 */
public record CatchUpProgress(Stage stage, long done, long total) {
    /** The stages, in their order. A replica that lacks only batches begins with the last one. */
    public enum Stage {
        /** It fetches those pages of a snapshot that it lacks. */
        DOWNLOAD,
        /** It replaces its state with the snapshot, and handles no message meanwhile. */
        INSTALL,
        /** It fetches and executes the batches that it lacks. */
        REPLAY
    }

    /** A phrase for people, such as {@code downloading a snapshot, 512 of about 4,096 MiB}. */
    public String describe() {
        return switch (stage) {
            case DOWNLOAD ->
                total == 0
                        ? "downloading a snapshot, whose size is not known yet"
                        : String.format(
                                Locale.ROOT, "downloading a snapshot, %,d of about %,d MiB", done >> 20, total >> 20);
            case INSTALL -> String.format(Locale.ROOT, "installing a snapshot, after fetching %,d MiB", done >> 20);
            case REPLAY -> "replaying its peers' log, at batch " + done + " of " + total;
        };
    }
}
