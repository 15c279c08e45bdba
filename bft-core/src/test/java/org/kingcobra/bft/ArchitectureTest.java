package org.kingcobra.bft;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noCodeUnits;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitCallTarget;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import java.io.IOException;
import java.io.Serializable;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.util.FolderLock;
import org.kingcobra.testing.WithoutTests;

/** The package table, held by a test: who may touch the world outside, and who may know whom. */
@AnalyzeClasses(
        packages = {"org.kingcobra", "bftsmart"},
        importOptions = {WithoutTests.class, ImportOption.DoNotIncludeJars.class})
@ArchTag("full")
class ArchitectureTest {
    private static final String ROOT = "org.kingcobra.bft";
    private static final String CRYPTO = ROOT + ".crypto";
    private static final String INTERNAL = ROOT + ".internal";

    /** The user API, and the service API beside it. */
    private static final String[] API = {
        ROOT,
        ROOT + ".metrics",
        ROOT + ".model",
        CRYPTO,
        ROOT + ".state",
        ROOT + ".schema",
        ROOT + ".service",
        ROOT + ".testing",
        ROOT + ".time",
        ROOT + ".idempotency",
        ROOT + ".verify",
        ROOT + ".membership",
        ROOT + ".admin"
    };

    /** Packages whose code must give equal effects for equal input, on every replica. */
    private static final String[] REPLICATED = {
        ROOT,
        ROOT + ".model..",
        ROOT + ".state..",
        ROOT + ".schema..",
        ROOT + ".service..",
        ROOT + ".time..",
        ROOT + ".idempotency..",
        ROOT + ".verify..",
        ROOT + ".membership..",
        INTERNAL + ".execution..",
        INTERNAL + ".order..",
        INTERNAL + ".pool..",
        INTERNAL + ".transfer..",
        INTERNAL + ".log.."
    };

    /** Packages without threads, clocks, chance, files or sockets; crypto may draw keys (decision 0003). */
    private static final String[] PURE = {
        ROOT,
        ROOT + ".model..",
        ROOT + ".state..",
        ROOT + ".schema..",
        ROOT + ".service..",
        ROOT + ".time..",
        ROOT + ".idempotency..",
        ROOT + ".verify..",
        ROOT + ".membership..",
        INTERNAL + ".execution..",
        INTERNAL + ".client..",
        INTERNAL + ".order..",
        INTERNAL + ".pool..",
        INTERNAL + ".transfer..",
        INTERNAL + ".log..",
        INTERNAL + ".replica..",
        INTERNAL + ".engine..",
        CRYPTO + ".."
    };

    /** Which packages each one may know beside {@code model}, by the last part of their names; {@code wire} is generated. */
    private static final Map<String, String> MAY_KNOW = new TreeMap<>(
            Map.ofEntries(
                    Map.entry(ROOT + ".model", ""),
                    Map.entry(CRYPTO, ""),
                    Map.entry(ROOT + ".state", "wire"),
                    Map.entry(ROOT + ".membership", "crypto state wire"),
                    Map.entry(ROOT + ".admin", "bft crypto membership state"),
                    Map.entry(ROOT + ".schema", "state"),
                    Map.entry(ROOT, "crypto membership schema state"),
                    Map.entry(ROOT + ".service", "bft schema state"),
                    Map.entry(
                            ROOT + ".testing",
                            "bft crypto engine execution membership order schema service state verify wire"),
                    Map.entry(ROOT + ".time", "bft schema service state"),
                    Map.entry(ROOT + ".idempotency", "bft schema service state"),
                    Map.entry(ROOT + ".metrics", "bft"),
                    Map.entry(ROOT + ".verify", "backup bft crypto execution log membership order schema wire"),
                    Map.entry(INTERNAL + ".wire", ""),
                    Map.entry(INTERNAL + ".engine", "bft"),
                    Map.entry(INTERNAL + ".pool", ""),
                    Map.entry(INTERNAL + ".order", "crypto membership pool wire"),
                    Map.entry(INTERNAL + ".execution", "bft crypto engine membership order pool schema state wire"),
                    Map.entry(INTERNAL + ".client", "bft crypto execution membership order wire"),
                    Map.entry(INTERNAL + ".transfer", "membership order state wire"),
                    Map.entry(INTERNAL + ".log", "bft order state wire"),
                    Map.entry(
                            INTERNAL + ".replica",
                            "bft crypto engine execution log membership order pool state transfer wire"),
                    Map.entry(
                            INTERNAL + ".backup",
                            "bft crypto engine execution log membership order pool state transfer wire"),
                    Map.entry(INTERNAL + ".bftsmart", "bft engine"),
                    Map.entry(INTERNAL + ".net", "bft crypto wire"),
                    Map.entry(
                            INTERNAL + ".runtime",
                            "backup bft client crypto engine execution log membership net order pool replica state transfer verify wire")));

    /** The files below the pure log, and the thread that writes them. */
    private static final DescribedPredicate<JavaClass> REAL_FILES = named(
            "the log's real files",
            type -> type.getName()
                    .matches(
                            INTERNAL.replace(".", "\\.")
                                    + "\\.log\\.(FileStorage|FileDescriptors|ReplicaFolder|ArchiveFolder|ReadOnlyStorage|SetAsideFolder)(\\$.*)?"));

    @ArchTest
    static final ArchRule NO_THREADS_OR_CLOCKS_IN_PURE_PACKAGES = noClasses()
            .that()
            .resideInAnyPackage(PURE)
            .and(not(REAL_FILES))
            .and()
            .doNotHaveFullyQualifiedName(ROOT + ".GroupOptions") // names the default clock
            .should()
            .dependOnClassesThat(named(
                    "threads, executors and clocks",
                    type -> type.isAssignableTo(Thread.class)
                            || type.isEquivalentTo(ThreadLocal.class)
                            || type.isAssignableTo(java.util.Timer.class)
                            || type.isAssignableTo(java.util.concurrent.Executor.class)
                            || type.isEquivalentTo(java.util.concurrent.Executors.class)
                            || type.isEquivalentTo(java.time.Clock.class)))
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethodWhere(calls(
                    "the time of day",
                    target -> target.getName().equals("now")
                            && target.getOwner().getPackageName().equals("java.time")));

    @ArchTest
    static final ArchRule NO_CHANCE_IN_PURE_PACKAGES = noClasses()
            .that()
            .resideInAnyPackage(PURE)
            .and()
            .doNotHaveFullyQualifiedName(ROOT + ".Identities") // draws keys and nonces
            .and()
            .doNotHaveFullyQualifiedName(CRYPTO + ".KeyFiles") // draws salts and serial numbers
            .should()
            .dependOnClassesThat(named(
                    "random generators",
                    type -> type.isAssignableTo(java.util.random.RandomGenerator.class)
                            || type.isAssignableTo(java.util.Random.class)))
            .orShould()
            .callMethod(Math.class, "random")
            .orShould()
            .callMethod(java.util.UUID.class, "randomUUID");

    @ArchTest
    static final ArchRule NO_FILES_OR_SOCKETS_IN_PURE_PACKAGES = noClasses()
            .that()
            .resideInAnyPackage(PURE)
            .and()
            .doNotHaveFullyQualifiedName(CRYPTO + ".KeyFiles")
            .and(not(belongToAnyOf(
                    Backups.class,
                    ClientFolder.class,
                    FolderLock.class,
                    GroupOptions.class,
                    GroupConfig.class,
                    ReplicaOptions.class,
                    Replicas.Networking.class))) // the user's folders
            .and()
            .haveNameNotMatching(".*\\.verify\\.(Fork|Folder)Audit(\\$.*)?") // reads the folders of replicas
            .and(not(REAL_FILES))
            .should()
            .dependOnClassesThat(resideInAnyPackage("java.nio.file..", "java.nio.channels..", "java.net..")
                    .or(resideInAnyPackage("java.io..")
                            .and(not(assignableTo(IOException.class)))
                            .and(not(assignableTo(Serializable.class)))));

    @ArchTest
    static final ArchRule NO_ORDER_BY_HASH_IN_REPLICATED_PACKAGES = noClasses()
            .that()
            .resideInAnyPackage(REPLICATED)
            .should()
            .dependOnClassesThat(named(
                    "maps and sets ordered by hash",
                    type -> type.isEquivalentTo(java.util.HashMap.class)
                            || type.isEquivalentTo(java.util.HashSet.class)
                            || type.isEquivalentTo(java.util.IdentityHashMap.class)
                            || type.isEquivalentTo(java.util.WeakHashMap.class)
                            || type.isAssignableTo(java.util.concurrent.ConcurrentHashMap.class)))
            .orShould()
            .callMethodWhere(calls("a set or map whose order is salted in every JVM", ArchitectureTest::isSalted));

    @ArchTest
    static final ArchRule NO_JAVA_SERIALIZATION = classes()
            .that()
            .resideOutsideOfPackages(INTERNAL + ".wire..", INTERNAL + ".bftsmart..")
            .and()
            .areNotEnums()
            .and()
            .areNotAssignableTo(Throwable.class)
            .should()
            .notBeAssignableTo(Serializable.class);

    /** The adapter extends classes of the artifact and of the JDK that are serializable; none of its own says so. */
    @ArchTest
    static final ArchRule NO_JAVA_SERIALIZATION_IN_THE_ADAPTER_EITHER = noClasses()
            .that(named(
                    "are serializable by their own word",
                    type -> type.getRawInterfaces().stream()
                            .anyMatch(declared -> declared.isEquivalentTo(Serializable.class))))
            .should()
            .resideInAPackage(INTERNAL + ".bftsmart..")
            .allowEmptyShould(true);

    @ArchTest
    static final ArchRule THE_ARTIFACT_IS_KNOWN_TO_ITS_ADAPTER_ONLY = noClasses()
            .that()
            .resideOutsideOfPackage(INTERNAL + ".bftsmart..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("bftsmart..");

    @ArchTest // so embedded groups run without it
    static final ArchRule ONLY_THE_TRANSPORT_KNOWS_NETTY = noClasses()
            .that()
            .resideOutsideOfPackages(INTERNAL + ".net", INTERNAL + ".bftsmart..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.netty..");

    @ArchTest // a package that stands in two jars keeps every project with a module-info.java from compiling
    static final ArchRule EVERY_PACKAGE_IS_OUR_OWN = classes().should().resideInAPackage(ROOT + "..");

    @ArchTest
    static final ArchRule MICROMETER_STAYS_OPTIONAL = noClasses()
            .that()
            .resideOutsideOfPackage(ROOT + ".metrics")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.micrometer..");

    @ArchTest
    static final ArchRule NO_CYCLES_BETWEEN_PACKAGES =
            slices().matching("org.kingcobra.(**)").should().beFreeOfCycles();

    @ArchTest
    static void packagesKnowOnlyThoseBelowThem(JavaClasses classes) {
        MAY_KNOW.forEach((from, known) -> {
            String[] allowed = Stream.of(("model " + known).split(" "))
                    .map(name -> ".." + name)
                    .toArray(String[]::new);
            noClasses()
                    .that()
                    .resideInAPackage(from)
                    .should()
                    .dependOnClassesThat(resideInAnyPackage(ROOT + "..")
                            .and(not(resideInAnyPackage(from)))
                            .and(not(resideInAnyPackage(allowed))))
                    .check(classes);
        });
    }

    @ArchTest
    static void everyPackageStandsInTheTable(JavaClasses classes) {
        classes()
                .that()
                .resideInAPackage(ROOT + "..")
                .should()
                .resideInAnyPackage(MAY_KNOW.keySet().toArray(String[]::new))
                .check(classes);
    }

    @ArchTest
    static final ArchRule THE_USER_API_EXPOSES_NO_INTERNALS = noCodeUnits()
            .that()
            .arePublic()
            .and()
            .areDeclaredInClassesThat()
            .arePublic()
            .and()
            .areDeclaredInClassesThat()
            .resideInAnyPackage(
                    ROOT,
                    ROOT + ".schema",
                    ROOT + ".service",
                    ROOT + ".testing",
                    ROOT + ".time",
                    ROOT + ".idempotency",
                    ROOT + ".verify",
                    ROOT + ".membership",
                    ROOT + ".admin")
            .should(ArchCondition.from(DescribedPredicate.describe(
                    "name an internal type",
                    (JavaCodeUnit unit) ->
                            unit.getAllInvolvedRawTypes().stream().anyMatch(resideInAnyPackage(INTERNAL + "..")))));

    @ArchTest
    static final ArchRule ALL_ELSE_IS_INTERNAL =
            classes().that().resideOutsideOfPackages(API).should().resideInAPackage(INTERNAL + "..");

    private static boolean isSalted(CodeUnitCallTarget target) {
        JavaClass owner = target.getOwner();
        if (owner.isEquivalentTo(Set.class) || owner.isEquivalentTo(Map.class)) {
            return Set.of("of", "copyOf", "ofEntries").contains(target.getName());
        }
        return owner.isEquivalentTo(java.util.stream.Collectors.class)
                && target.getName().matches(".*Set|.*Map|grouping.*");
    }

    private static DescribedPredicate<JavaClass> named(String what, java.util.function.Predicate<JavaClass> test) {
        return DescribedPredicate.describe(what, test);
    }

    private static DescribedPredicate<JavaCall<?>> calls(
            String what, java.util.function.Predicate<CodeUnitCallTarget> test) {
        return DescribedPredicate.describe(what, call -> test.test(call.getTarget()));
    }
}
