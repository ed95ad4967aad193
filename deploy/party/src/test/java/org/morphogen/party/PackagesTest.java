package org.morphogen.party;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PackagesTest {
    private static final String TOP = "org.morphogen.party";

    /** Each uses only those before it. */
    private static final List<String> PACKAGES = List.of(
            "process",
            "certificate",
            "acme",
            "ingress",
            "member",
            "notify",
            "settings",
            "status",
            "servers",
            "machines",
            "setup",
            "recovery");

    @Test
    void eachPackageUsesOnlyThoseBeforeItAndNoneUsesTheTop() {
        JavaClasses classes = new ClassFileImporter()
                .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
                .importPackages(TOP);
        String[] order = Stream.concat(PACKAGES.stream().map(name -> TOP + "." + name + ".."), Stream.of(TOP))
                .toArray(String[]::new);
        for (int i = 0; i + 1 < order.length; i++) {
            noClasses()
                    .that()
                    .resideInAPackage(order[i])
                    .should()
                    .dependOnClassesThat()
                    .resideInAnyPackage(Arrays.copyOfRange(order, i + 1, order.length))
                    .check(classes);
        }
    }

    @Test
    void everyPackageIsInTheOrder() {
        assertThat(Path.of("src/main/java/org/morphogen/party").toFile().listFiles(File::isDirectory))
                .extracting(File::getName)
                .containsExactlyInAnyOrderElementsOf(PACKAGES);
    }
}
