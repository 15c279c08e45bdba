package org.kingcobra.structure;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noCodeUnits;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMembers;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.common.base.Splitter;
import com.google.common.collect.Sets;
import com.google.common.graph.GraphBuilder;
import com.google.common.graph.Graphs;
import com.google.common.graph.MutableGraph;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchCondition;
import java.io.IOException;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.Timer;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.xml.xpath.XPathExpressionException;
import org.apiguardian.api.API;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The structure of all modules: which code is pure, which package may use which, and which types are public. Packages are
 * written without {@code org.kingcobra}, and two dots include their subpackages.
 */
@Tag("full")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ArchitectureTest {
    private static final String ROOT = "org.kingcobra.";
    private static final Path PUBLIC_TYPES = Path.of("../../docs/reference/public-types.txt");

    private static final String SERVICES = "mac.. market.. court.. fusion..";
    private static final String LIBRARIES = "bft.. http.. sim.. advice.. bench.load.. " + SERVICES;

    /** The code of bft-core that must give equal effects for equal input, on every replica. */
    private static final String REPLICATED_CORE = "bft bft.model bft.math bft.status bft.schema bft.service bft.time "
            + "bft.idempotency bft.verify bft.membership bft.authority bft.internal.codec bft.internal.message "
            + "bft.internal.order bft.internal.pool bft.internal.storage.. bft.internal.execution "
            + "bft.internal.execution.governance bft.internal.execution.session bft.internal.execution.envelope "
            + "bft.internal.execution.untyped bft.internal.request";

    /** The page that lists the layers of bft-core, from the bottom. Maven keeps the modules below them apart. */
    private static final Path RULES = Path.of("../../docs/internals/structure.md");

    private static final Pattern LAYER = Pattern.compile("(?m)^\\| \\d \\| [^|]+ \\| (.*) \\|$");

    /** The code without threads, clocks, randomness, files or sockets. */
    private static final DescribedPredicate<JavaClass> PURE = in(REPLICATED_CORE
                    + " bft.crypto bft.internal.node.. sim.. advice.. demo.. workload.. planted.. "
                    + "picture.. " + SERVICES)
            .and(not(in("sim.junit.. sim.live.. bft..wire mac.wire market.typed court.client")))
            .or(called("ChainPoint BatchRange BatchRangeIndex HistoryGapRepair SignedHead"));

    /** The files under the pure log, and the thread that writes them. */
    private static final String REAL_FILES =
            "FileStorage FileDescriptors ReplicaFolder ReadOnlyStorage QuarantineFolder FileReaders";

    private final JavaClasses all = new ClassFileImporter()
            .withImportOption(location -> !location.contains("/test-classes/"))
            .importPackages("org.kingcobra");

    private static DescribedPredicate<JavaClass> in(String packages) {
        return resideInAnyPackage(words(packages).map(ROOT::concat).toArray(String[]::new));
    }

    private static Stream<String> words(String text) {
        return Splitter.on(' ').omitEmptyStrings().splitToStream(text);
    }

    /** Top-level classes with these simple names, and the classes that they contain. */
    private static DescribedPredicate<JavaClass> called(String names) {
        return named(ROOT + ".*\\.(" + names.replace(' ', '|') + ")(\\$.*)?");
    }

    private static DescribedPredicate<JavaClass> named(String pattern) {
        return describe("are named " + pattern, type -> type.getName().matches(pattern));
    }

    private static DescribedPredicate<JavaCall<?>> method(String pattern) {
        return describe(
                "is named " + pattern,
                call -> (call.getTargetOwner().getName() + "." + call.getName()).matches(pattern));
    }

    private void forbid(DescribedPredicate<JavaClass> users, DescribedPredicate<JavaClass> used) {
        noClasses().that(users).should().dependOnClassesThat(used).check(all);
    }

    private void forbidCalls(DescribedPredicate<JavaClass> callers, String pattern) {
        noClasses().that(callers).should().callMethodWhere(method(pattern)).check(all);
    }

    @Test
    @Tag("nightly")
    void pureCodeHasNoThreadAndNoClock() {
        // GroupOptions names the default clock, and the others pass an interrupt on.
        DescribedPredicate<JavaClass> pure =
                PURE.and(not(called(REAL_FILES + " GroupOptions ConsortiumWorkload SimReleases Explain")));
        forbid(
                pure,
                describe(
                        "are threads, executors or clocks",
                        type -> Stream.of(Thread.class, ThreadLocal.class, Timer.class, Executor.class, Clock.class)
                                .anyMatch(type::isAssignableTo)));
        forbid(pure, named("java\\.util\\.concurrent\\.Executors|java\\.lang\\.Process.*"));
        forbid(
                pure.and(not(in("bft.."))),
                named("java\\.util\\.(Date|Calendar|concurrent\\.locks\\..*)|java\\.time\\.(Local|Zoned).*"));
        forbidCalls(
                pure,
                "java\\.lang\\.System\\.(currentTimeMillis|nanoTime)|java\\.time\\.\\w+\\.now|.*Future\\.supplyAsync");
    }

    @Test
    void pureCodeDrawsNothingAtRandom() {
        // These two draw keys, nonces and salts.
        DescribedPredicate<JavaClass> pure = PURE.and(not(called("Identities KeyFiles")));
        forbid(pure, describe("are random generators", type -> type.isAssignableTo(RandomGenerator.class)));
        forbidCalls(pure, "java\\.lang\\.Math\\.random|java\\.util\\.UUID\\.randomUUID");
    }

    @Test
    void pureCodeOpensNoFileAndNoSocket() {
        String foldersOfUsers =
                "KeyFiles Backups FolderLock OwnerOnly DatabaseStateMachine GroupOptions GroupConfig ReplicaOptions "
                        + "Replicas\\$Networking ForkAudit FolderAudit KeyFolder PartyDocumentText PartyCard Consent Consortium Succession";
        String simulatedParties =
                "ConsortiumWorkload ConsortiumRun GroupDriver ScriptedGroup SimHistory HistoryChecks BackupChecks Recoveries ErasureChecks";
        DescribedPredicate<JavaClass> pure =
                PURE.and(not(called(String.join(" ", REAL_FILES, foldersOfUsers, simulatedParties))));
        forbid(pure, resideInAnyPackage("java.nio.file..", "java.nio.channels..", "java.net.."));
        forbid(
                pure.and(in("bft.. " + SERVICES)),
                named("java\\.io\\.(File|.*Stream|.*Reader|.*Writer|RandomAccessFile|Console)"));
    }

    @Test
    void replicatedCodeIteratesInNoOrderOfHashes() {
        forbid(
                in(REPLICATED_CORE + " " + SERVICES).and(PURE),
                named("java\\.util\\.(concurrent\\.)?(|Identity|Weak|Concurrent)Hash(Map|Set)"));
        forbidCalls( // Each JVM salts the order of these.
                in(REPLICATED_CORE),
                "java\\.util\\.(Set|Map)\\.(of|copyOf|ofEntries)|.*\\.Collectors\\.(.*Set|.*Map|grouping.*)");
    }

    @Test
    void noFloatingPointNumberDecides() {
        noMembers()
                .that()
                .areDeclaredInClassesThat(in("fusion market court court.internal.."))
                .should(ArchCondition.from(describe(
                        "name a floating-point type",
                        (JavaMember member) -> member.getAllInvolvedRawTypes().stream()
                                .map(JavaClass::getBaseComponentType)
                                .anyMatch(named("double|float|java\\.lang\\.(Double|Float)")))))
                .check(all);
        noFields()
                .that()
                .areDeclaredInClassesThat(in("fusion.."))
                .should()
                .haveRawType(named("double|float"))
                .check(all);
    }

    /** The adapter of BFT-SMaRt extends classes that are serializable. */
    @Test
    void nothingUsesJavaSerialization() {
        classes()
                .that(in("bft.. " + SERVICES).and(not(in("bft..wire mac.wire bft.internal.bftsmart"))))
                .and()
                .areNotEnums()
                .and()
                .areNotAssignableTo(Throwable.class)
                .should()
                .notBeAssignableTo(Serializable.class)
                .check(all);
        noClasses()
                .that(in("bft.internal.bftsmart"))
                .should(ArchCondition.from(describe(
                        "declare Serializable",
                        (JavaClass type) -> type.getRawInterfaces().stream()
                                .anyMatch(declared -> declared.isEquivalentTo(Serializable.class)))))
                .check(all);
    }

    @Test
    @Tag("nightly")
    void packagesFormNoCycle() {
        slices().matching(ROOT + "(**)").should().beFreeOfCycles().check(all);
    }

    /** The POMs also cover the tests and the profiles. Since cli uses every other folder, none of them may use it. */
    @Test
    @Tag("nightly")
    void topLevelFoldersFormNoCycle() throws XPathExpressionException {
        List<String> modules = Poms.texts(Poms.ROOT, "/modules/module");
        Map<String, Path> folders = new TreeMap<>();
        for (String module : modules) {
            folders.put(
                    Poms.texts(Poms.ROOT.resolve(module), "artifactId").get(0),
                    Path.of(module).getName(0));
        }
        MutableGraph<Path> uses = GraphBuilder.directed().build();
        for (String module : modules) {
            Path folder = Path.of(module).getName(0);
            for (String parent : List.of("", "profiles/profile/")) {
                Poms.texts(Poms.ROOT.resolve(module), parent + "dependencies/dependency/artifactId").stream()
                        .map(artifact -> folders.getOrDefault(artifact, folder))
                        .filter(used -> !used.equals(folder))
                        .forEach(used -> uses.putEdge(folder, used));
            }
        }
        assertEquals(
                Set.of(),
                Sets.filter(
                        uses.edges(),
                        use -> Graphs.reachableNodes(uses, use.target()).contains(use.source())),
                "These dependencies form a cycle. Move the shared code into the lower folder.");
        assertEquals(Set.copyOf(folders.values()), Graphs.reachableNodes(uses, Path.of("cli")));
    }

    @Test
    void eachClassOfTheCoreLiesInALayerAndUsesNoHigherOne() throws IOException {
        DescribedPredicate<JavaClass> core = describe(
                "belong to bft-core",
                type -> type.getSource()
                        .filter(file -> file.getUri().toString().matches(".*/bft-core/(target/|[0-9]).*"))
                        .isPresent());
        DescribedPredicate<JavaClass> lower = DescribedPredicate.alwaysFalse();
        for (MatchResult row : LAYER.matcher(Files.readString(RULES)).results().toList()) {
            lower = lower.or(in(row.group(1).replaceAll("[`,]", "")));
            forbid(core.and(lower), core.and(not(lower)));
        }
        assertEquals(
                List.of(),
                all.stream().filter(core.and(not(lower))).toList(),
                "Add the package to a layer in " + RULES + ".");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bft.verify bft.metrics | bft.internal.execution..
            market                 | court.. advice.. fusion.. market.typed
            bench.measure          | bft.. sim.. mac.. cli.. bench.compare bench.peer
            bench.*..              | bench
            """)
    void packagesDoNotUseThoseAboveThem(String users, String used) {
        forbid(in(users), in(used));
    }

    /** The group knows no script and no check, and the checks see a group only through its events and views. */
    @Test
    void theSimulatorKeepsItsLayers() {
        DescribedPredicate<JavaClass> api = in("sim sim.service sim.junit sim.jqwik");
        forbid(
                in("sim.internal.group"),
                in("sim.internal.script sim.internal.check").or(api));
        forbid(
                in("sim.internal.check"),
                in("sim.internal.script sim.internal.group").or(api));
        forbid(in("sim.internal.script"), api);
        forbid(api, in("sim.internal.group"));
    }

    /** Java's module system refuses two jars with the same package. */
    @Test
    void noPackageLiesInTwoModules() {
        Map<String, Set<String>> origins = all.stream()
                .collect(groupingBy(
                        JavaClass::getPackageName, TreeMap::new, mapping(ArchitectureTest::originOf, toSet())));
        origins.values().removeIf(found -> found.size() == 1);
        assertEquals(Map.of(), origins);
    }

    /** The jar or folder of classes that holds a class. */
    private static String originOf(JavaClass type) {
        String file = type.getSource().orElseThrow().getUri().toString();
        return file.substring(0, file.lastIndexOf(type.getPackageName().replace('.', '/')));
    }

    /** So the typed API is shown to suffice for real services. */
    @Test
    void theStandardServicesUseOnlyWhatAUsersServiceCanUse() {
        forbid(in(SERVICES), in("bft.internal.."));
        noClasses()
                .that(in(SERVICES))
                .should()
                .callMethodWhere(describe(
                        "is an internal method of the typed API",
                        (JavaCall<?> call) -> in("bft.service").test(call.getTargetOwner())
                                && call.getTarget()
                                        .resolveMember()
                                        .flatMap(member -> member.tryGetAnnotationOfType(API.class))
                                        .filter(api -> api.status() == API.Status.INTERNAL)
                                        .isPresent()))
                .check(all);
    }

    /** Optional libraries stay optional, and heavy ones stay in one place. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bftsmart..                          | bft.internal.bftsmart bench.peer
            org.kingcobra.bft.internal.bftsmart | bft.internal.bftsmart bench.peer
            io.netty..                          | bft.internal.runtime.net bft.internal.bftsmart http.. cli.. bench..
            site.ycsb..                         | bench.ycsb bench.compare
            io.micrometer..                     | bft.metrics http.. cli.. bench.compare
            picocli..                           | cli.. tools
            com.hivemq..                        | cli.mqtt
            ch.qos.logback..                    | cli
            ..parquet..                         | cli.table
            org.apache.hadoop..                 | cli.table
            net.jqwik..                         | sim.jqwik
            org.junit..                         | sim.junit sim.jqwik
            org.opentest4j..                    | sim.junit sim.jqwik
            """)
    @Tag("nightly")
    void aLibraryIsUsedOnlyInItsOwnPackages(String library, String users) {
        forbid(not(in(users)), resideInAnyPackage(library));
    }

    /** So advice cannot punish anybody, fusion runs anywhere, and a measurement knows nothing of its subject. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            advice        | java.lang.. java.math java.util java.util.function java.util.stream com.google.common.base
            fusion        | java.lang.. java.math java.util java.util.function java.util.regex java.util.stream org.apiguardian.api
            bench.measure          | java.. com.sun.management org.HdrHistogram com.google.common.. org.kingcobra.bench.load.internal
            bench.load.internal | java.. org.HdrHistogram com.google.common..
            """)
    void somePackagesUseNothingOfOursButFractions(String name, String allowed) {
        DescribedPredicate<JavaClass> usable = resideInAnyPackage(
                words(allowed + " org.jspecify.. " + ROOT + name).toArray(String[]::new));
        forbid(
                in(name),
                not(usable.or(named(ROOT + "bft.math.Rational")))
                        .and(describe(
                                "are no primitives",
                                type -> !type.getBaseComponentType().isPrimitive())));
    }

    @Test
    void theCourtWaitsForNothing() {
        forbid(
                in("court court.internal.."),
                describe("are futures", type -> type.isAssignableTo(CompletionStage.class)));
    }

    /** These can return a wrong optimum. ExpressionsBasedModel reaches the integer solver through an integer variable. */
    @Test
    void nothingUsesCommonsMathOrTheIntegerSolver() {
        forbid(
                in("*.."),
                resideInAnyPackage(
                        "org.apache.commons.math*..", "org.hipparchus..", "org.ojalgo.optimisation.integer.."));
        forbidCalls(in("*.."), "org\\.ojalgo\\.optimisation\\..*\\.(integer|binary|setInteger)");
    }

    /**
     * Several algorithms of JGraphT 1.5.3 give wrong answers without an error. Boykov-Kolmogorov loses flow on
     * parallel edges, Goldberg's misses the densest weighted subgraph, and PageRank returns NaN if all edges from a
     * node weigh 0. Compare an algorithm with brute force before you add it here. Dinic's is right on directed graphs.
     */
    @Test
    @Tag("nightly")
    void onlyCheckedAlgorithmsOfJGraphTAreUsed() {
        forbid(
                in("*.."),
                named("org\\.jgrapht\\.alg\\.(?!interfaces\\.|("
                        + "connectivity\\.(ConnectivityInspector|KosarajuStrongConnectivityInspector)"
                        + "|flow\\.DinicMFImpl|matching\\.MaximumWeightBipartiteMatching)$).*"));
    }

    @Test
    void oneSimpleNameIsOneClass() {
        Map<String, List<String>> packages = writtenTypes()
                .collect(groupingBy(
                        JavaClass::getSimpleName, TreeMap::new, mapping(JavaClass::getPackageName, toList())));
        packages.values().removeIf(found -> found.size() == 1);
        assertEquals(Map.of(), packages);
    }

    private Stream<JavaClass> writtenTypes() {
        return all.stream().filter(JavaClass::isTopLevelClass).filter(not(named(".*(\\.wire\\..*|package-info)")));
    }

    @Test
    void theApiOfTheCoreNamesNoInternalType() {
        noCodeUnits()
                .that()
                .arePublic()
                .and(describe(
                        "are not the library's own", unit -> !unit.getFullName().matches(".*Authority.(en|de)code.*")))
                .and()
                .areDeclaredInClassesThat()
                .arePublic()
                .and()
                .areDeclaredInClassesThat(
                        in(
                                "bft bft.schema bft.service bft.testing bft.time bft.idempotency bft.verify bft.membership bft.admin bft.status bft.events"))
                .should(ArchCondition.from(describe(
                        "name an internal type",
                        (JavaMember unit) ->
                                unit.getAllInvolvedRawTypes().stream().anyMatch(resideInAnyPackage("..internal..")))))
                .check(all);
    }

    /** So each addition to the API is seen in review. */
    @Test
    void thePublicTypesAreThoseOfTheList() throws IOException {
        List<String> types = writtenTypes()
                .filter(in(LIBRARIES).and(not(resideInAnyPackage("..internal.."))))
                .filter(type -> type.getModifiers().contains(JavaModifier.PUBLIC))
                .map(type -> type.getName() + " " + stabilityOf(type))
                .sorted()
                .toList();
        if (Boolean.getBoolean("kingcobra.renew")) {
            Files.write(PUBLIC_TYPES, types);
        }
        assertEquals(
                Set.of(),
                Sets.symmetricDifference(new TreeSet<>(types), new TreeSet<>(Files.readAllLines(PUBLIC_TYPES))),
                "The public types differ from " + PUBLIC_TYPES + ". If that is intended, change the list.");
    }

    /** A program that follows the manual must compile against the next release. */
    @Test
    void everyTypeThatTheManualImportsIsStable() throws IOException {
        Pattern imports = Pattern.compile("(?m)^ *import (?:static )?(org\\.kingcobra(?:\\.[a-z]+)+\\.[A-Z]\\w*)");
        Set<String> unstable = new TreeSet<>();
        for (String part : List.of("../README.md", "tutorial", "how-to", "reference", "explanation", "examples")) {
            try (Stream<Path> files = Files.walk(Path.of("../../docs", part))) {
                for (Path file : files.filter(each -> each.toString().matches(".*\\.(md|java)"))
                        .toList()) {
                    imports.matcher(Files.readString(file))
                            .results()
                            .forEach(type -> unstable.add(type.group(1) + " may-change"));
                }
            }
        }
        assertFalse(unstable.isEmpty());
        unstable.retainAll(Files.readAllLines(PUBLIC_TYPES));
        assertEquals(Set.of(), unstable, "Mark these types as stable, or do not use them in the manual.");
    }

    private static String stabilityOf(JavaClass type) {
        return type.tryGetAnnotationOfType(API.class)
                        .filter(api -> api.status() == API.Status.STABLE)
                        .isPresent()
                ? "stable"
                : "may-change";
    }

    /** In Guava's edition for Android, which gRPC brings, the result of these methods is no supplier of the JDK. */
    @Test
    void librariesTakeGuavasSuppliersOnlyThroughLazy() {
        forbid(in(LIBRARIES).and(not(called("Lazy"))), named("com\\.google\\.common\\.base\\.Suppliers"));
    }
}
