package org.morphogen.deploy.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class CommandReferenceTest {
    @Test
    void thePageIsWhatTheCommandsSay() throws IOException {
        assertThat(Files.readString(Path.of("../docs/commands.md")))
                .as("run ./morphogen manual --markdown docs/commands.md")
                .isEqualTo(CommandReference.markdown(Main.commandLine()))
                .contains("--email", "--acme-trusted", "### morphogen admin status");
    }
}
