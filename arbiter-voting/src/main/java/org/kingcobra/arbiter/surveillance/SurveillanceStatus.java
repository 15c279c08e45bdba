package org.kingcobra.arbiter.surveillance;

import java.util.List;
import org.kingcobra.bft.Status;
import org.kingcobra.bft.Statuses;

/** Why market surveillance refuses a command. */
public enum SurveillanceStatus implements Status {
    /** Other clients can only read. */
    ONLY_THE_AUTHORITY_AUDITS(800),
    /** Watch the sector first. */
    SECTOR_UNKNOWN(801),
    /** The authority must define the request type, so that nobody else can change its meaning. */
    TYPE_IS_NOT_THE_AUTHORITYS(802),
    /** Stop watching another sector first. */
    TOO_MANY_SECTORS(803),
    /** The round has ended, or the terms have changed. Audit again. */
    AUDIT_IS_STALE(804),
    /** The replicas' own records lack a purchase of the claimed cycle. */
    CYCLE_IS_NOT_ON_RECORD(805);

    /** Names these statuses to {@link Statuses}. */
    public static final class Catalogue implements Statuses.Catalogue {
        @Override
        public List<Status> statuses() {
            return List.of(values());
        }
    }

    private final int code;

    SurveillanceStatus(int code) {
        this.code = code;
    }

    @Override
    public int code() {
        return code;
    }
}
