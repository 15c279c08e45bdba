package org.kingcobra.court;

import static com.google.common.base.Preconditions.checkArgument;

/** How much the court keeps. All of it together takes about 800 MB of heap at the most. */
public final class CourtLimits {
    /** Beyond, nobody can join. The authority can enrol {@link #ARBITERS} more, so bonds cannot keep arbiters out. */
    public static final int MEMBERS = 4_096;

    public static final int ARBITERS = 512;

    /** Open cases and trades within their dispute window. Beyond, the market refuses disputable requests. */
    public static final int TRADES_AND_CASES = 16_384;

    /** A seller may have this many open requests and unobserved trades, however full the court is. */
    public static final int TRADES_OF_EACH_SELLER = 4;

    /** Open questions of services. Disputes do not count. */
    public static final int QUESTIONS = 2_048;

    /** Trades of one seller that are not observed yet. Beyond, the market takes no disputable request for that seller. */
    public static final int UNOBSERVED_PER_SELLER = 2_048;

    public static final int UNOBSERVED = 262_144;

    /** Scores above 0. Beyond, the score that has not changed for the longest time is forgotten. */
    public static final int SCORES = 65_536;

    /** The newest verdicts by proof or alarm against members. */
    public static final int CONVICTIONS = 4_096;

    /** The same against other keys, which cost nothing. The sentence of such a key ends when its verdict is forgotten. */
    public static final int CONVICTIONS_OF_STRANGERS = 1_024;

    /** The newest verdicts of cases. */
    public static final int DECISIONS = 4_096;

    public static final int LIFTS = 1_024;
    public static final int CITATIONS_PER_MEMBER = 128;

    /** The prices of one type that a day's notes compare. */
    public static final int PRICES_PER_TYPE = 512;

    /** The same of all types. It also bounds the day's overpaid purchases among members. */
    public static final int PRICES = 16_384;

    public static final int NOTES_PER_MEMBER = 8;

    /** A verdict holds this much evidence. Of larger evidence it holds the SHA-256. */
    public static final int EVIDENCE_BYTES = 16 << 10;

    public static final int NAME_CHARACTERS = 64;
    public static final int TEXT_CHARACTERS = 512;

    /** Members in one answer. */
    public static final int LISTED_MEMBERS = 128;

    /** Cases or verdicts in one answer. */
    public static final int LISTED_CASES = 12;

    /** Citations in one answer. */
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

    static void checkText(String label, String text) {
        checkArgument(
                !text.isBlank() && text.length() <= TEXT_CHARACTERS,
                "expected %s of 1 to %s characters, got %s",
                label,
                TEXT_CHARACTERS,
                text.length());
    }
}
