package org.morphogen.coordinator.upkeep.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.failure.MorphogenException;

class JoinTokenTest {
    private static final String TOKEN = "Zm9v-YmFy_0123456789=";

    @TempDir
    Path folder;

    private String read(String form, Charset charset) throws IOException {
        return JoinToken.read(
                "token-file", Files.writeString(folder.resolve("token"), form.replace("@", TOKEN), charset));
    }

    @Test
    void aTokenIsReadAsEditorsShellsAndMailLeaveIt() throws IOException {
        for (String form : List.of(
                "@",
                "@\n",
                "@\r",
                "\r\n\t @ \r\n\r\n",
                "\"@\" \r\n",
                "`@`",
                "“@”",
                "# of party A\n@",
                "\u00a0@\u200b",
                "@\r\n\u001a")) {
            assertThat(read(form, StandardCharsets.UTF_8)).as(form).isEqualTo(TOKEN);
            for (Charset marked :
                    List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
                assertThat(read("\ufeff" + form, marked))
                        .as("%s in %s", form, marked)
                        .isEqualTo(TOKEN);
            }
        }
    }

    @Test
    void anythingElseIsRefusedAndNotQuoted() {
        for (String form : List.of("", "short", "@\n@", "token: @", "{\\rtf1 @}", "@é", "@".repeat(20))) {
            assertThatThrownBy(() -> read(form, StandardCharsets.UTF_8))
                    .as(form)
                    .isInstanceOfSatisfying(
                            MorphogenException.class,
                            failure -> assertThat(failure.explain())
                                    .contains("Save the join token alone")
                                    .doesNotContain(TOKEN));
        }
        assertThatThrownBy(() -> JoinToken.check(folder.resolve("none"))).hasMessageContaining("no such file");
    }
}
