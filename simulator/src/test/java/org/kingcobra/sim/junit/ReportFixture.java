package org.kingcobra.sim.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.bft.service.Services;
import org.kingcobra.sim.junit.SimRuns.ReportPage;
import org.kingcobra.sim.report.Mark;
import org.kingcobra.sim.service.Draw;
import org.kingcobra.sim.service.ServiceSim;

/** Runs simulation tests, and keeps the pages of their failures in a temporary folder. */
abstract class ReportFixture {
@TempDir Path folder;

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
