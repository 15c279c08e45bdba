package org.kingcobra.fusion.service;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;

import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.HashMap;
import java.util.HashSet;
import org.kingcobra.testing.WithoutTests;

/** What a replicated service must not lean on. */
@AnalyzeClasses(packages = "org.kingcobra.fusion.service", importOptions = WithoutTests.class)
@ArchTag("full")
class ServiceArchitectureTest {
    @ArchTest
    static final ArchRule theServiceKnowsNoThreadSocketOrEngine = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "org.kingcobra.bft.internal..",
                    "org.kingcobra.mac..",
                    "org.kingcobra.request..",
                    "org.kingcobra.court..");

    @ArchTest
    static final ArchRule nothingIteratesInHashOrder =
            noClasses().should().dependOnClassesThat().belongToAnyOf(HashMap.class, HashSet.class);

    @ArchTest
    static final ArchRule nothingRemembersAFloatingPointNumber =
            noFields().should().haveRawType(double.class).orShould().haveRawType(float.class);
}
