package org.kingcobra.determinism;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

/** The check knows the JDK only from lists, so it accepts each method that a later JDK adds. */
class ReviewedJdkTest {
    private static final int REVIEWED = 25;

    @Test
    void theRulesWereReviewedForTheJdkOfThisBuild() {
        int present = Runtime.version().feature();

        assertTrue(
                present <= REVIEWED,
                "The determinism check was reviewed up to Java " + REVIEWED + ", but this build runs on Java " + present
                        + ". In java.base of this JDK's lib/src.zip, read each type and member with an @since tag above "
                        + REVIEWED
                        + ". Give it a rule and a line in idioms.txt if it reads the host, hands out a part of"
                        + " an object or changes one, as bft-core/determinism/README.md describes under 'Review a new"
                        + " JDK'. Then raise ReviewedJdkTest.REVIEWED.");
    }
}
