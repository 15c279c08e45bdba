package org.kingcobra.court;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.List;
import org.kingcobra.bft.model.ClientId;

/** The limits of the court's state. */
public final class CourtLimits {
    /**
     * While the court has fewer members than this, any key can join, even with a full storage quota. Beyond that, a
     * new member needs a permit and room in its quota, and nothing else limits their number. The authority can always
     * enroll arbiters.
     */
    public static final int MEMBERS = 4_096;

    /** The most members with a position in the reporting tree, which then has four full levels. */
    public static final int RANKED_MEMBERS = 585;

    /** The most keys whose standings one query may ask for. */
    public static final int LISTED_STANDINGS = 1_024;

    /** The most enrolled arbiters. */
    public static final int ARBITERS = 512;

    /** The most retained events. */
    public static final int EVENTS = 100_000;

    /** The largest size of all retained events. */
    public static final int EVENT_BYTES = 64 << 20;

    /** The most scores above 0. At the limit, the score that has not changed for the longest time is forgotten. */
    public static final int SCORES = 65_536;

    /** The court keeps at least this many verdicts by proof or alarm against members. */
    public static final int CONVICTIONS = 4_096;

    /**
     * The court keeps at least this many verdicts by proof or alarm against other keys. The sentence of such a key
     * ends when its verdict is forgotten.
     */
    public static final int CONVICTIONS_OF_NON_MEMBERS = 1_024;

    /** The court keeps at least this many verdicts of cases, within the quotas of their claimants. */
    public static final int DECISIONS = 4_096;

    /** The court keeps this many records of lifted sentences. */
    public static final int LIFTS = 1_024;

    /** The most disputes of other services that a client with a full storage quota can open within 30 days. */
    public static final int CLAIMS_WITHOUT_ROOM = 8;

    /** The most citations, which are ratings of other members, for each member. */
    public static final int CITATIONS_PER_MEMBER = 128;

    /** The most prices of one request type that the court compares in a day, to warn about unusual prices. */
    public static final int PRICES_PER_TYPE = 512;

    /**
     * The most compared prices of all request types in a day. It also bounds the day's overpaid purchases among
     * members.
     */
    public static final int PRICES = 16_384;

    public static final int NOTES_PER_MEMBER = 8;

    /**
     * The largest evidence in a dispute of another service, or in a verdict. Of larger evidence, a verdict holds the
     * SHA-256.
     */
    public static final int EVIDENCE_BYTES = 16 << 10;

    /** The most characters in the name of a member or an offense. */
    public static final int NAME_CHARACTERS = 64;
    /** The most characters in a reason, or in the question of a dispute. */
    public static final int TEXT_CHARACTERS = 512;

    /** The most members in one answer. */
    public static final int LISTED_MEMBERS = 128;

    /** The most cases or verdicts in one answer. */
    public static final int LISTED_CASES = 12;

    /** The most citations in one answer. */
    public static final int LISTED_CITATIONS = 2_048;

    private CourtLimits() {}

    static void checkName(String label, String name) {
        checkArgument(
                !name.isBlank() && name.length() <= NAME_CHARACTERS,
                "expected %s of 1 to %s characters, got %s",
                label,
                NAME_CHARACTERS,
                name.length());
    }

    static List<ClientId> checkedKeys(List<ClientId> keys, int most) {
        checkArgument(keys.size() <= most, "expected at most %s keys, got %s", most, keys.size());
        return List.copyOf(keys);
    }

    static void checkText(String label, String text) {
        checkArgument(
                !text.isBlank() && text.length() <= TEXT_CHARACTERS,
                "expected %s of 1 to %s characters, got %s",
                label,
                TEXT_CHARACTERS,
                text.length());
    }
}
