package org.morphogen.deploy.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ArgumentFilesTest {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "# The party's options.\n--set a#1\n\n--set \"b c\" # Why.\n",
                "--set=a#1\r\n--set='b c'\r\n",
                "--set\u00a0a#1\\\n\t--set b\" \"c"
            })
    void aFileAsPeopleSaveItGivesTheSameOptions(String text) throws IOException {
        assertThat(settings(text, StandardCharsets.UTF_8))
                .containsExactly("first", "a#1", "b c", "last")
                .isEqualTo(settings("\ufeff" + text, StandardCharsets.UTF_8))
                .isEqualTo(settings("\ufeff" + text, StandardCharsets.UTF_16LE));
    }

    @Test
    void aFileThatCannotBeReadIsNamedWithTheCause() throws IOException {
        Path file = folder.resolve("party.args");
        assertThat(Launched.inJvm("party", "@" + file).err()).contains(file + " cannot be read: no such file");

        Files.writeString(file, "--help\n--ethereum-node \"http://user:secret@127.0.0.1\n");
        assertThat(Launched.inJvm("party", "@" + file).err())
                .contains("a quote in line 2 is not closed")
                .doesNotContain("secret");
    }

    private List<String> settings(String text, Charset charset) throws IOException {
        Path file = Files.writeString(folder.resolve("party.args"), text, charset);
        String[] arguments = {"party", "--set=first", "@" + file, "--set=last"};
        return Main.commandLineFor(arguments)
                .parseArgs(arguments)
                .subcommand()
                .matchedOption("--set")
                .originalStringValues();
    }
}
