package org.kingcobra.formats;

import java.io.IOException;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.testing.PublishedRelease;

/** The kept history and the golden hashes of a published release number are final, because such builds may be mixed. */
final class RenewalRule {
    static final String ADVICE = "Release " + Release.NUMBER
            + " is published, so its formats and behavior are final. Undo the change, or raise Release.NUMBER.";

    private RenewalRule() {}

    static boolean allows() throws IOException {
        return Release.NUMBER > PublishedRelease.last().number();
    }
}
