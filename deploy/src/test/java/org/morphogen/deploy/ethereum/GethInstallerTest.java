package org.morphogen.deploy.ethereum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.deploy.TestScript;

class GethInstallerTest {
    @TempDir
    private Path folder;

    private final List<String> notices = new ArrayList<>();

    private Path find() throws InterruptedException {
        return new GethInstaller(Map.of(
                        "HOME", folder.toString(), "PATH", folder.resolve("bin").toString()))
                .find(notices::add);
    }

    @Test
    void buildsTheVersionThatTheTestsRunOnce() throws Exception {
        TestScript.write(folder.resolve("bin/go"), "echo \"$@\" >\"$GOBIN/geth\"; chmod +x \"$GOBIN/geth\"");

        assertThat(find()).content().contains("cmd/geth@" + GethInstaller.VERSION);
        assertThat(find()).isEqualTo(folder.resolve(".cache/morphogen/geth-" + GethInstaller.VERSION + "/geth"));
        assertThat(notices)
                .filteredOn(notice -> !notice.endsWith("  building geth"))
                .singleElement()
                .asString()
                .startsWith("Building geth");
        assertThat(Path.of("../.ci/geth.sh")).content().contains("version=" + GethInstaller.VERSION + "\n");
    }

    @Test
    void takesAnInstalledGeth() throws Exception {
        TestScript.write(folder.resolve("bin/go"), "exit 1");
        TestScript.write(folder.resolve("bin/geth"), "exit 0");

        assertThat(find()).isEqualTo(folder.resolve("bin/geth"));
    }

    @Test
    void saysWhyThereIsNone() throws Exception {
        assertThatThrownBy(this::find).hasMessageContaining("neither geth nor Go");
        TestScript.write(folder.resolve("bin/go"), "exit 1");
        assertThatThrownBy(this::find).hasMessageContaining("build.log");
    }
}
