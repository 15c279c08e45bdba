package org.kingcobra.arbiter;

import java.util.List;
import org.kingcobra.bft.Status;
import org.kingcobra.bft.Statuses;

/**
 * Why the arbiters refused, in descending precedence. The codes differ from those of the market, whose clients get some of these as the answer
 * to a problem report.
 */
public enum ArbiterStatus implements Status {
    /** Only the configured authority keeps the roll. */
    NOT_THE_AUTHORITY(500),
    /** The arbiter is on the roll. */
    ALREADY_ENROLLED(501),
    /** The roll holds {@link ArbiterState#ROLL_MAX} arbiters. */
    ROLL_IS_FULL(502),
    /** No case under this number is open. */
    CASE_UNKNOWN(503),
    /** No verdict under this number is kept. */
    VERDICT_UNKNOWN(504),
    /** The client to be struck off, or who acts as an arbiter, is not on the roll. */
    NOT_ENROLLED(505),
    /** An arbiter judges no case of their own, and nobody of whom they complain in another. */
    ARBITER_IS_A_PARTY(506),
    /** The lot fell on others. */
    NOT_ON_THE_PANEL(507),
    /** The case awaits something else. */
    CASE_IS_AT_ANOTHER_STAGE(508),
    /** A commitment stands; it cannot be replaced. */
    ALREADY_SEALED(509),
    /** There is no commitment to open. */
    NOTHING_SEALED(510),
    /** The commitment was opened before. */
    ALREADY_OPENED(511),
    /** What was revealed is not what this arbiter committed to. */
    SEAL_DOES_NOT_MATCH(512),
    /** Only the accused and the complainants bring evidence. */
    NOT_A_PARTY(513),
    /** The accused is the complainant. */
    ACCUSES_HERSELF(514),
    /** The file was closed; the panel judges what it holds. */
    CASE_IS_CLOSED_FOR_EVIDENCE(515),
    /** The exhibit exceeds {@link Exhibit#CONTENT_BYTES_MAX}. */
    EXHIBIT_IS_TOO_LARGE(516),
    /** Of this charge the accused was judged already. */
    ALREADY_JUDGED(517),
    /** The file holds this exhibit. */
    EXHIBIT_IS_ON_FILE(518),
    /** The party's share of the file is used up. */
    CASE_FILE_IS_FULL(519),
    /** As many complain in this case as one case may have. */
    TOO_MANY_COMPLAINANTS(520),
    /** As many cases as one complainant may have open are open. */
    TOO_MANY_OPEN_COMPLAINTS(521),
    /** As many cases as may be open are open, all of complainants with no less at stake. Report again in a while. */
    DOCKET_IS_FULL(522),
    /** The verdict refuses this client no service, or its term is over. */
    NO_SENTENCE(523);

    /** Names these statuses to {@link Statuses}. */
    public static final class Catalogue implements Statuses.Catalogue {
        @Override
        public List<Status> statuses() {
            return List.of(values());
        }
    }

    private final int code;

    ArbiterStatus(int code) {
        this.code = code;
    }

    @Override
    public int code() {
        return code;
    }
}
