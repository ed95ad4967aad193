package org.morphogen.coordinator;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import org.junit.jupiter.api.Test;

class PackagesTest {
    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("org.morphogen.coordinator");

    @Test
    void packagesDependOneWay() {
        slices().matching("org.morphogen.coordinator.(*)..")
                .should()
                .beFreeOfCycles()
                .check(CLASSES);
    }

    /** What administrators run knows the coordinator by its calls alone. */
    @Test
    void adminCommandsDoNotDependOnTheServer() {
        noClasses()
                .that()
                .resideInAPackage("org.morphogen.coordinator.admin.cli.admin..")
                .should()
                .dependOnClassesThat(resideInAPackage("org.morphogen.coordinator..")
                        .and(resideOutsideOfPackage("org.morphogen.coordinator.admin.cli..")))
                .check(CLASSES);
    }

    @Test
    void nothingOfNodeOrClient() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("org.morphogen.node..", "org.morphogen.client..", "org.morphogen.deploy..")
                .check(CLASSES);
    }
}
