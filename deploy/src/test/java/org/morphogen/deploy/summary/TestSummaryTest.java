package org.morphogen.deploy.summary;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TestSummaryTest {
    private static final String PASSED = "<testcase classname='a.GoodTest' name='works' time='0.1'/>";

    @TempDir
    private Path root;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    @Test
    void aFailureInASubModuleFailsTheRun() throws Exception {
        String failed = "<testcase classname='a.BadTest' name='breaks' time='1'><error message='no disk'/></testcase>";

        assertThat(passes(PASSED + failed, false)).isFalse();
        assertThat(printed().lines())
                .containsExactly("FAILED BadTest.breaks: no disk", "1 passed, 1 failed, 0 skipped");
    }

    @Test
    void aLongMessageKeepsItsEndWhereALogNamesTheCause() throws Exception {
        String failed = "<testcase classname='a.BadTest' name='breaks' time='1'><error message='%s'/></testcase>"
                .formatted("ended: " + "line ".repeat(1000) + "no disk");

        assertThat(passes(failed, false)).isFalse();
        assertThat(printed()).contains("ended: ", "no disk").hasSizeLessThan(1000);
    }

    @Test
    void aSkipIsNamedWithItsReasonAndFailsInCiAlone() throws Exception {
        String skipped = """
                <testcase classname='a.BucketTest' name='keeps' time='0'><skipped>
                org.opentest4j.TestAbortedException: Assumption failed: needs rclone
                \tat a.BucketTest.keeps</skipped></testcase>""";

        assertThat(passes(PASSED + skipped, false)).isTrue();
        assertThat(printed().lines())
                .containsExactly("Skipped BucketTest: needs rclone", "1 passed, 0 failed, 1 skipped");
        assertThat(passes(PASSED + skipped, true)).isFalse();
    }

    @Test
    void aTimeoutSaysWhereTheTestWaited() throws Exception {
        String failed = """
                <testcase classname='a.BadTest' name='hangs' time='600'><error message='timed out after 10 minutes'>
                java.util.concurrent.TimeoutException: hangs() timed out after 10 minutes
                \tSuppressed: java.lang.InterruptedException
                \t\tat java.base/java.lang.ProcessImpl.waitFor(ProcessImpl.java:396)
                \t\tat org.morphogen.BadTest.run(BadTest.java:20)
                \t\tat org.morphogen.BadTest.hangs(BadTest.java:10)</error></testcase>""";

        assertThat(passes(failed, false)).isFalse();
        assertThat(printed()).contains("timed out after 10 minutes, in BadTest.java:20");
    }

    @Test
    void aRunWithoutTestsFails() throws Exception {
        assertThat(passes("", false)).isFalse();
    }

    @Test
    void casesOfNodeAreCountedAndNamedWithTheirFile() throws Exception {
        write("client-lib/typescript/target/node-reports", """
                <testcase classname='evm.test.ts' name='it adds' time='0'/>
                <testcase classname='evm.test.ts' name='it reverts' time='0'><failure message='no gas'/></testcase>
                <testcase classname='page.test.ts' name='it loads' time='0'><skipped message='no browser'/></testcase>""");
        write("deploy/target/node-reports", "<testcase classname='wallets-osaka' name='gateway reorg' time='9'/>");

        assertThat(passes(PASSED, false)).isFalse();
        assertThat(printed().lines())
                .containsExactly(
                        "Skipped page.test.ts: no browser",
                        "FAILED evm.test.ts > it reverts: no gas",
                        "3 passed, 1 failed, 1 skipped");
    }

    @Test
    void slowCasesAreListedOnlyOnRequest() throws Exception {
        write("module/target/surefire-reports", "<testcase classname='a.SlowTest' name='crawls' time='9'/>");

        assertThat(summarize(false, root.toString(), "quick")).isTrue();
        assertThat(printed()).doesNotContain("SlowTest");
        assertThat(summarize(false, root.toString(), "slowest")).isTrue();
        assertThat(printed()).contains("9 s  SlowTest.crawls");
    }

    private boolean passes(String cases, boolean isCi) throws Exception {
        write("module/part/target/surefire-reports", cases);
        return summarize(isCi, root.toString());
    }

    private void write(String folder, String cases) throws Exception {
        Path reports = Files.createDirectories(root.resolve(folder));
        Files.writeString(reports.resolve("TEST-a.xml"), "<testsuite>" + cases + "</testsuite>");
    }

    private boolean summarize(boolean isCi, String... args) throws Exception {
        return TestSummary.run(new PrintStream(out, true, StandardCharsets.UTF_8), isCi, args);
    }

    private String printed() {
        return out.toString(StandardCharsets.UTF_8);
    }
}
