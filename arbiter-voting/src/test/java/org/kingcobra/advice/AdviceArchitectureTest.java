package org.kingcobra.advice;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import org.kingcobra.testing.WithoutTests;

/** Advice is arithmetic. It knows no service, so it cannot punish anybody. */
@AnalyzeClasses(packages = "org.kingcobra.advice", importOptions = WithoutTests.class)
@ArchTag("full")
class AdviceArchitectureTest {
    @ArchTest
    static final ArchRule adviceRestsOnTheLanguageAlone = classes()
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "org.kingcobra.advice",
                    "",
                    "java.lang..",
                    "java.math",
                    "java.util",
                    "java.util.function",
                    "java.util.stream",
                    "com.google.common.base",
                    "org.jspecify.annotations");
}
