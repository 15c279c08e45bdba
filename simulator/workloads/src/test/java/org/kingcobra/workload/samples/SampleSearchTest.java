package org.kingcobra.workload.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ImmutableMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.sim.junit.SequenceStage;
import org.kingcobra.sim.junit.Sim;
import org.kingcobra.sim.junit.SimTest;

/** The default search finds bugs that lie behind sensors, disputes, workers and deadlines, and passes the correct services. */
class SampleSearchTest {
    private static final int DEFAULT_SEQUENCES = 200;

    /** The sequence with this number is the first search. */
    private static final int FIRST_SEARCH = 7;

    private static final String BALANCES = "the gain of";

    /** Each bug, with the message of the check that it breaks. */
    private static final Map<String, String> BUGS = ImmutableMap.<String, String>builder()
            .put("FrostCover.ANYBODY_WITHDRAWS", "only the insurer withdraws an offer")
            .put("FrostCover.PAYS_AFTER_THE_TERM", "no frost after the term is paid")
            .put("FrostCover.RENEWAL_FORGETS_FROSTS", BALANCES)
            .put("FrostCover.TERM_END_REOPENS_POLICY", "the last frost ends a policy")
            .put("RentalDeposits.STALE_RESPONSE_TIMER", "each side gets its whole time")
            .put("RentalDeposits.TIMEOUT_IGNORES_DISPUTE", "a deposit waits for its verdict")
            .put("RentalDeposits.PROPOSAL_REPLACES_AWARD", "proposals end with the tenant's answer")
            .put("RentalDeposits.AWARD_ROUNDS_WRONG_SHARE", BALANCES)
            .put("Transcripts.CANCELS_RUNNING_JOB", "only a queued job is cancelled")
            .put("Transcripts.REDO_REFUNDS_TWICE", BALANCES)
            .put("Transcripts.REDO_PAYS_FIRST_TYPIST", BALANCES)
            .put("Transcripts.SPLIT_LOSES_REMAINDER", BALANCES)
            .buildOrThrow();

    /** Each simulated process gets a copy of this field. */
    private String bug = "";

    void describe(Sim sim) {
        Samples.describe(sim, bug);
    }

    /** The report of the first failure; empty if these sequences pass, and have reached every handler. */
    private String report(String name, long seed, int first, int last) throws NoSuchMethodException {
        bug = name;
        SequenceStage stage = SequenceStage.of(
                this::describe, getClass().getDeclaredMethod("describe", Sim.class), Optional.of(this));
        try {
            for (int number = first; number <= last; number++) {
                stage.run(seed, number);
            }
            stage.finish(seed);
            return "";
        } catch (AssertionError e) {
            return String.valueOf(e.getMessage());
        }
    }

    @Tag("full")
    @ParameterizedTest
    @ValueSource(strings = {"FrostCover.RENEWAL_FORGETS_FROSTS", "RentalDeposits.TIMEOUT_IGNORES_DISPUTE"})
    void oneSearchFindsABugBehindACombinationAndItsReportFitsOneScreen(String name) throws NoSuchMethodException {
        String report = report(name, 1, FIRST_SEARCH, FIRST_SEARCH);

        assertTrue(report.contains(BUGS.getOrDefault(name, name)), report);
        assertTrue(report.lines().count() <= 40, report);
    }

    @Tag("nightly")
    @Tag("long")
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void theDefaultSequencesFindElevenOfTwelveBugs(long seed) throws NoSuchMethodException {
        List<String> missed = new ArrayList<>();
        for (Map.Entry<String, String> each : BUGS.entrySet()) {
            if (!report(each.getKey(), seed, 1, DEFAULT_SEQUENCES).contains(each.getValue())) {
                missed.add(each.getKey());
            }
        }

        assertTrue(missed.size() <= 1, missed::toString);
    }

    @Tag("nightly")
    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"FrostCover.NONE", "RentalDeposits.NONE", "Transcripts.NONE"})
    void aCorrectServicePassesOneSearchForTwentySeeds(String name) throws NoSuchMethodException {
        for (long seed = 1; seed <= 20; seed++) {
            assertEquals("", report(name, seed, 1, FIRST_SEARCH));
        }
    }

    @Tag("nightly")
    @SimTest
    void frostCoverKeepsItsRules(Sim sim) {
        Samples.describe(sim, "FrostCover.NONE");
    }

    @Tag("nightly")
    @SimTest
    void rentalDepositsKeepTheirRules(Sim sim) {
        Samples.describe(sim, "RentalDeposits.NONE");
    }

    @Tag("nightly")
    @SimTest
    void transcriptsKeepTheirRules(Sim sim) {
        Samples.describe(sim, "Transcripts.NONE");
    }
}
