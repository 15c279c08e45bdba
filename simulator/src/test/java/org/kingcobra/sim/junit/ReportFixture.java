package org.kingcobra.sim.junit;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.sim.junit.SimRuns.ReportPage;

/** Runs simulation tests, and keeps the pages of their failures in a temporary folder. */
abstract class ReportFixture {
    @TempDir
    Path folder;

    @BeforeEach
    void writePagesThere() {
        System.setProperty(ReportPage.FOLDER_PROPERTY, folder.toString());
    }

    @AfterEach
    void writePagesWhereBuildsDo() {
        System.clearProperty(ReportPage.FOLDER_PROPERTY);
    }

    static List<String> run(Sim sim) {
        return new SimRuns(sim, Optional.empty(), new Settings(1), new ReportPage("page"), 0).run();
    }

    static String failure(Sim sim) {
        return String.valueOf(assertThrows(AssertionError.class, () -> run(sim)).getMessage());
    }

    static void assertHas(String text, String... parts) {
        for (String part : parts) {
            assertTrue(text.contains(part), () -> "expected '" + part + "' in " + text);
        }
    }
}
