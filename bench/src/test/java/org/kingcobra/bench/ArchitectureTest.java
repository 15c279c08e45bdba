package org.kingcobra.bench;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.kingcobra.testing.WithoutTests;

/** Who may know the bare artifact, and that measuring knows nothing of what is measured. */
@AnalyzeClasses(packages = "org.kingcobra", importOptions = WithoutTests.class)
@ArchTag("full")
class ArchitectureTest {
    private static final String BENCH = "org.kingcobra.bench";

    @ArchTest
    static final ArchRule demoWorkloadsAndPlantedBugsArePure = noClasses()
            .that()
            .resideInAnyPackage(
                    "org.kingcobra.demo..",
                    "org.kingcobra.workload..",
                    "org.kingcobra.planted..",
                    "org.kingcobra.picture..")
            .should()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(Instant.class, "now")
            .orShould()
            .dependOnClassesThat()
            .haveFullyQualifiedName("java.lang.Thread")
            .orShould()
            .dependOnClassesThat()
            .haveNameMatching("java\\.util\\.(Random|concurrent\\.(Executor.*|ThreadLocalRandom|locks.*))")
            .orShould()
            .dependOnClassesThat()
            .haveNameMatching("java\\.time\\.(Clock|LocalDate.*|ZonedDateTime)")
            .orShould()
            .dependOnClassesThat()
            .resideInAnyPackage("java.nio.file..", "java.nio.channels..", "java.net..");

    @ArchTest
    static final ArchRule subcommandsFormNoCycle = slices().matching("org.kingcobra.(**)")
            .that(describe(
                    "are of the command line", slice -> slice.getNamePart(1).matches("(cli|demo|workload|planted).*")))
            .should()
            .beFreeOfCycles();

    @ArchTest
    static void oneSimpleNameIsOneClass(JavaClasses all) {
        Map<String, List<String>> packages = all.stream()
                .filter(type -> type.isTopLevelClass()
                        && !type.getName().matches(".*(\\.wire\\..*|jmh_generated.*|package-info)"))
                .collect(groupingBy(
                        JavaClass::getSimpleName, TreeMap::new, mapping(JavaClass::getPackageName, toList())));
        packages.values().removeIf(found -> found.size() == 1);
        assertEquals(Map.of(), packages);
    }

    /** In all modules: these can return a wrong optimum. ExpressionsBasedModel reaches the integer solver by such variables. */
    @ArchTest
    static final ArchRule nobodyUsesCommonsMathOrTheIntegerSolver = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.apache.commons.math*..", "org.hipparchus..", "org.ojalgo.optimisation.integer..")
            .orShould()
            .accessTargetWhere(describe(
                    "makes an integer variable",
                    access -> access.getTargetOwner().getName().startsWith("org.ojalgo.optimisation")
                            && access.getName().matches("integer|binary|setInteger")));

    /**
     * Several algorithms of JGraphT 1.5.3 give wrong answers without an error (findings/jgrapht-*.sh). Compare an algorithm with brute force
     * before you add it here. Dinic's is right on directed graphs.
     */
    @ArchTest
    static final ArchRule onlyCheckedAlgorithmsOfJGraphTAreUsed = noClasses()
            .should()
            .dependOnClassesThat(describe(
                    "are algorithms of JGraphT that nobody has checked",
                    type -> type.getName()
                            .matches("org\\.jgrapht\\.alg\\.(?!interfaces\\.|("
                                    + "connectivity\\.(ConnectivityInspector|KosarajuStrongConnectivityInspector)"
                                    + "|flow\\.DinicMFImpl|matching\\.MaximumWeightBipartiteMatching)$).*")));

    @ArchTest
    static final ArchRule onlyTheTableReaderKnowsParquet = noClasses()
            .that()
            .resideOutsideOfPackage("org.kingcobra.cli.table")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("..parquet..", "org.apache.hadoop..");

    /** Decision 0008. */
    @ArchTest
    static final ArchRule onlyThePeersAndTheAdapterKnowTheArtifact = noClasses()
            .that()
            .resideOutsideOfPackages(BENCH + ".peer", "org.kingcobra.bft.internal.bftsmart", "bftsmart..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("bftsmart..");

    @ArchTest
    static final ArchRule onlyThePeersTakeFromTheAdapter = noClasses()
            .that()
            .resideOutsideOfPackages(BENCH + ".peer", "org.kingcobra.bft.internal.bftsmart", "bftsmart..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.kingcobra.bft.internal.bftsmart");

    @ArchTest
    static final ArchRule nobodyImportsTheBench = noClasses()
            .that()
            .resideOutsideOfPackage(BENCH + "..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage(BENCH + "..");

    @ArchTest
    static final ArchRule measuringKnowsNothingOfWhatIsMeasured = classes()
            .that()
            .resideInAPackage(BENCH + ".measure")
            .should()
            .onlyDependOnClassesThat(resideInAnyPackage(
                    BENCH + ".measure",
                    "java..",
                    "com.sun.management",
                    "org.HdrHistogram",
                    "com.google.common..",
                    "org.jspecify.."));

    @ArchTest
    static final ArchRule packagesFormNoCycle =
            slices().matching(BENCH + ".(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule theCommandIsOnTop = noClasses()
            .that()
            .resideInAPackage(BENCH + ".(**)")
            .should()
            .dependOnClassesThat()
            .resideInAPackage(BENCH);
}
