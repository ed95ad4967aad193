package org.morphogen.client;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(packages = "org.morphogen.client", importOptions = DoNotIncludeTests.class)
@ArchTag("slow")
final class ArchitectureTest {
    @ArchTest
    static final ArchRule KNOWS_ONLY_THE_PROTOCOL = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "org.morphogen.node..",
                    "org.morphogen.coordinator..",
                    "org.morphogen.deploy..",
                    "org.morphogen.server..",
                    "org.morphogen.runtime..",
                    "org.apache..");

    @ArchTest
    static final ArchRule NO_CYCLES =
            slices().matching("org.morphogen.client.(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule NO_CYCLES_INSIDE =
            slices().matching("org.morphogen.client.internal.(*)..").should().beFreeOfCycles();

    /** These types handle keys, tags or targets. A ban on all logging is easier to check than careful logging. */
    @ArchTest
    static final ArchRule SECRETS_ARE_NOT_NEAR_A_LOGGER = noClasses()
            .that()
            .haveSimpleName("KeyBatch")
            .or()
            .haveSimpleName("RowSum")
            .or()
            .haveSimpleName("Lookups")
            .or()
            .haveSimpleName("NodeStream")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.slf4j..");

    /** So no private read can reach a plain one. */
    @ArchTest
    static final ArchRule PLAIN_READS_HAVE_ONE_ENTRANCE = noClasses()
            .that()
            .resideOutsideOfPackages("org.morphogen.client", "..internal.plain", "..internal.connection")
            .should()
            .dependOnClassesThat()
            .haveNameMatching(".*(\\.internal\\.plain\\..*|\\.PlainRequest|\\.PlainReader)");

    /** So nothing that a private read has found can change a plain one. */
    @ArchTest
    static final ArchRule PLAIN_READS_KNOW_NO_PRIVATE_STATE = noClasses()
            .that()
            .resideInAPackage("..internal.plain")
            .should()
            .dependOnClassesThat()
            .haveNameMatching(
                    ".*\\.(dpf\\..*|Lookups|PinnedLookups|StateReader|KnownCode|CorruptionLimit|QueryRequest)");

    @ArchTest
    static final ArchRule CHANNELS_COME_FROM_TRANSPORT =
            classes().should().onlyDependOnClassesThat().resideOutsideOfPackages("io.grpc.netty..", "io.netty..");
}
