package org.kingcobra.bft.internal.execution.governance;

import org.kingcobra.bft.internal.storage.Release;

/**
 * The two releases on which the results of a batch depend.
 *
 * @param release that of KingCobra
 * @param java the feature release of Java; 0 for any
 */
public record Platform(long release, long java) {
    /** That of this process. */
    public static Platform own() {
        return new Platform(Release.NUMBER, Runtime.version().feature());
    }

    /** Whether this platform may execute a batch that needs the other one. */
    public boolean runs(Platform needed) {
        return release == needed.release && (java == 0 || needed.java == 0 || java == needed.java);
    }
}
