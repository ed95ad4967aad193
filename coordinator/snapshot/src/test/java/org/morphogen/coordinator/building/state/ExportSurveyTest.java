package org.morphogen.coordinator.building.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.morphogen.hash.Bytes32;
import org.morphogen.hash.Sha256;
import org.morphogen.trie.AccountLeaf;

class ExportSurveyTest {
    private final Random random = new Random(58);

    @TempDir
    private Path folder;

    @Test
    void countsASmallExportExactly() throws IOException {
        ExportSurvey survey = ExportSurvey.of(export(1_000, 70, 500)).orElseThrow();

        assertThat(survey.leaves()).isEqualTo(1_500);
        assertThat(survey.codes()).isEqualTo(70);
        assertThat(survey.codeSample()).hasSize(70).contains(codeHash(69));
    }

    @Test
    void estimatesALargeOneFromItsBeginning() throws IOException {
        ExportSurvey survey =
                ExportSurvey.of(export(20_000, 5_000, 300_000), 130_000).orElseThrow();

        assertThat(survey.leaves()).isCloseTo(320_000, withinPercentage(10));
        assertThat(survey.codes()).isCloseTo(5_000, withinPercentage(20));
        assertThat(survey.codeSample()).hasSize(200);
    }

    @Test
    void leavesOtherFilesToTheBuilder() throws IOException {
        assertThat(ExportSurvey.of(Files.writeString(folder.resolve("genesis"), "{}")))
                .isEmpty();
        assertThat(ExportSurvey.of(Files.createFile(folder.resolve("empty")))).isEmpty();
    }

    @Test
    void namesAFileThatIsCutOff() throws IOException {
        Path file = Files.write(folder.resolve("state.rlp.gz"), new byte[] {0x1f, (byte) 0x8b, 8});

        assertThatThrownBy(() -> ExportSurvey.of(file)).hasMessageContaining("state.rlp.gz is damaged or truncated");
    }

    private Path export(int accounts, int codes, int slots) throws IOException {
        List<SyntheticState.Entry> entries = new ArrayList<>();
        for (int i = 0; i < accounts; i++) {
            Bytes32 code = i % 2 == 0 ? codeHash(i / 2 % codes) : AccountLeaf.NO_CODE;
            entries.add(new SyntheticState.Entry(
                    SyntheticState.key('a', word()),
                    new AccountLeaf(1, BigInteger.TEN, AccountLeaf.EMPTY_ROOT, code).stored()));
        }
        for (int i = 0; i < slots; i++) {
            entries.add(new SyntheticState.Entry(SyntheticState.key('o', word(), word()), new byte[] {1}));
        }
        return Files.write(folder.resolve("export"), SyntheticState.export(entries));
    }

    private static Bytes32 codeHash(int code) {
        return Sha256.of(BigInteger.valueOf(code).toByteArray());
    }

    private Bytes32 word() {
        byte[] bytes = new byte[Bytes32.LENGTH];
        random.nextBytes(bytes);
        return Bytes32.of(bytes);
    }
}
