package org.kingcobra.court;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMembers;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import java.io.Serializable;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.kingcobra.testing.WithoutTests;

/** The rows of the package table that this module is held to: the market and the court. */
@AnalyzeClasses(
        packages = {"org.kingcobra.request", "org.kingcobra.court"},
        importOptions = WithoutTests.class)
@ArchTag("full")
class ArchitectureTest {
    private static final String[] OURS = {"org.kingcobra.request", "org.kingcobra.court"};

    private static final DescribedPredicate<JavaClass> CLOCKS_CHANCE_THREADS_AND_FILES = describe(
            "clocks, chance, threads, files and sockets",
            type -> type.getName()
                    .matches("java\\.lang\\.(Thread|ThreadLocal|Runtime|Process).*"
                            + "|java\\.util\\.(Random|SplittableRandom|Timer)(\\$.*)?|java\\.util\\.random\\..*"
                            + "|java\\.security\\.SecureRandom"
                            + "|java\\.util\\.concurrent\\.(?!CompletableFuture|CompletionStage|CompletionException|TimeUnit|atomic).*"
                            + "|java\\.time\\.(?!Duration|Instant$|temporal).*"
                            + "|java\\.io\\.(File|RandomAccess|Console|Print|Object).*"
                            + "|java\\.nio\\.(file|channels)\\..*|java\\.net\\..*"));

    @ArchTest
    static final ArchRule NOTHING_TOUCHES_CLOCKS_CHANCE_THREADS_OR_FILES =
            noClasses().that().resideInAnyPackage(OURS).should().dependOnClassesThat(CLOCKS_CHANCE_THREADS_AND_FILES);

    @ArchTest
    static final ArchRule NOTHING_ASKS_THE_SYSTEM_FOR_TIME_OR_CHANCE = noClasses()
            .that()
            .resideInAnyPackage(OURS)
            .should()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(Instant.class, "now")
            .orShould()
            .callMethod(Math.class, "random")
            .orShould()
            .callMethod(UUID.class, "randomUUID");

    @ArchTest
    static final ArchRule NOTHING_ITERATES_IN_HASH_ORDER = noClasses()
            .that()
            .resideInAnyPackage(OURS)
            .should()
            .dependOnClassesThat(describe(
                    "hash-ordered collections",
                    type -> type.getName().matches("java\\.util\\.(Hash|IdentityHash|WeakHash)(Map|Set).*")));

    @ArchTest
    static final ArchRule FUTURES_ARE_FOR_CLIENTS = noClasses()
            .that()
            .resideInAPackage("org.kingcobra.court")
            .should()
            .dependOnClassesThat()
            .areAssignableTo(CompletionStage.class);

    @ArchTest
    static final ArchRule NO_FLOATING_POINT_DECIDES = noMembers()
            .that()
            .areDeclaredInClassesThat()
            .resideInAnyPackage(OURS)
            .should(ArchCondition.from(describe("touch floating point", ArchitectureTest::touchesFloating)));

    @ArchTest
    static final ArchRule THE_MARKET_DOES_NOT_KNOW_ITS_JUDGES = noClasses()
            .that()
            .resideInAPackage("org.kingcobra.request")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.kingcobra.court..");

    @ArchTest
    static final ArchRule NOTHING_IMPORTS_INTERNALS = noClasses()
            .that()
            .resideInAnyPackage(OURS)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.kingcobra.bft.internal..", "bftsmart..");

    @ArchTest
    static final ArchRule PACKAGES_FORM_NO_CYCLE =
            slices().matching("org.kingcobra.(**)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule NOTHING_OF_OURS_IS_JAVA_SERIALIZED = classes()
            .that()
            .resideInAnyPackage(OURS)
            .and()
            .areNotEnums()
            .and()
            .areNotAssignableTo(Throwable.class)
            .should()
            .notBeAssignableTo(Serializable.class);

    private static boolean touchesFloating(JavaMember member) {
        return member.getAllInvolvedRawTypes().stream()
                .anyMatch(type ->
                        type.getBaseComponentType().getName().matches("double|float|java\\.lang\\.(Double|Float)"));
    }
}
