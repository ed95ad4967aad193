package org.morphogen.coordinator;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PackagesTest {
    /** Each uses only those before it. */
    private static final List<String> GROUPS =
            List.of("cluster", "following", "generation", "upkeep", "health", "round", "admin");

    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("org.morphogen.coordinator");

    @Test
    void eachGroupUsesOnlyThoseBeforeIt() {
        String[] groups = GROUPS.stream()
                .map(group -> "org.morphogen.coordinator." + group + "..")
                .toArray(String[]::new);
        for (int i = 0; i + 1 < groups.length; i++) {
            noClasses()
                    .that()
                    .resideInAPackage(groups[i])
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(Arrays.copyOfRange(groups, i + 1, groups.length))
                    .check(CLASSES);
        }
    }

    @Test
    void everyPackageIsInAGroup() {
        assertThat(Path.of("src/main/java/org/morphogen/coordinator").toFile().listFiles(File::isDirectory))
                .extracting(File::getName)
                .containsExactlyInAnyOrderElementsOf(GROUPS);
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
}
