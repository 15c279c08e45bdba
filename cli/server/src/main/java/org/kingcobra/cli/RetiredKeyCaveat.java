package org.kingcobra.cli;

import com.google.common.base.Ascii;
import org.kingcobra.bft.membership.ReplicaKey;

/** The text about an accused key in an offline report, which cannot know whether the group has retired that key in the meantime. */
public final class RetiredKeyCaveat {
    private RetiredKeyCaveat() {}

    /** The replica's name at the start of a sentence. */
    public static String subject(ReplicaKey accused) {
        return Ascii.toUpperCase(accused.name().charAt(0)) + accused.name().substring(1);
    }

    /** Whole sentences that keep a reader from blaming the next holder of the key's id. */
    public static String of(ReplicaKey accused) {
        String key = accused.key().abbreviated();
        return accused.isRetired()
                ? "WARNING: the key " + key
                        + " is retired, and can still sign anything. This shows nothing against a later replica "
                        + accused.replicaId() + "."
                : "These files show no retirement of the key " + key
                        + ", but may be outdated. Before you act against replica " + accused.replicaId()
                        + ", compare its key in 'kingcobra status'.";
    }

    /** The members with which an accusation in JSON begins. */
    public static JsonObject json(ReplicaKey accused) {
        return new JsonObject()
                .with("replica", accused.replicaId())
                .with("key", accused.key())
                .with("party", accused.party())
                .with("knownRetired", accused.isRetired());
    }
}
