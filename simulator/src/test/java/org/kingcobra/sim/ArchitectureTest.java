package org.kingcobra.sim;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import org.kingcobra.testing.WithoutTests;

/** The simulator's rows of the package table: it is pure, and rests on bft-core alone. */
@AnalyzeClasses(packages = "org.kingcobra.sim", importOptions = WithoutTests.class)
@ArchTag("full")
class ArchitectureTest {
    @ArchTest
    static final ArchRule NO_CLOCKS_THREADS_CHANCE_OR_FILES_OUTSIDE_TESTS_AND_REAL_GROUPS = noClasses()
            .that()
            .resideOutsideOfPackages("org.kingcobra.sim.junit..", "org.kingcobra.sim.live..")
            .should()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .dependOnClassesThat()
            .haveFullyQualifiedName("java.lang.Thread")
            .orShould()
            .dependOnClassesThat()
            .haveNameMatching("java\\.util\\.(Random|concurrent\\.(Executor.*|ThreadLocalRandom|locks.*))")
            .orShould()
            .dependOnClassesThat()
            .haveNameMatching("java\\.time\\.(Clock|Instant|LocalDate.*|ZonedDateTime)")
            .orShould()
            .dependOnClassesThat()
            .resideInAnyPackage("java.nio.file..", "java.nio.channels..", "java.net..");

    @ArchTest
    static final ArchRule RESTS_ON_THE_CORE_ALONE = classes()
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "org.kingcobra.sim..",
                    "org.kingcobra.bft..",
                    "java..",
                    "com.google..",
                    "org.slf4j..",
                    "org.jspecify..",
                    "org.junit..",
                    "org.opentest4j..",
                    "net.jqwik..");

    @ArchTest
    static final ArchRule NOBODY_IMPORTS_THE_ARTIFACT = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("bftsmart..", "org.kingcobra.bft.internal.bftsmart..");

    @ArchTest
    static final ArchRule TEST_TOOLS_STAY_WHERE_THEY_ARE_OPTIONAL = noClasses()
            .that()
            .resideOutsideOfPackages("org.kingcobra.sim.jqwik..", "org.kingcobra.sim.junit..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("net.jqwik..", "org.junit..", "org.opentest4j..");

    @ArchTest
    static final ArchRule ONLY_ITS_OWN_PACKAGE_KNOWS_JQWIK = noClasses()
            .that()
            .resideOutsideOfPackage("org.kingcobra.sim.jqwik..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("net.jqwik..");

    @ArchTest
    static final ArchRule NO_CYCLES =
            slices().matching("org.kingcobra.(**)").should().beFreeOfCycles();
}
