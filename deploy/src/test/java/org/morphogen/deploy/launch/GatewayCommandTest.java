package org.morphogen.deploy.launch;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class GatewayCommandTest {
    @Test
    void everyListIsReadForTheChosenChainBeforeAnythingStarts(@TempDir Path folder) throws IOException {
        Path right = Files.writeString(folder.resolve("right.json"), listOf(10));
        Path wrong = Files.writeString(folder.resolve("wrong.json"), listOf(1));
        InetAddress loopback = InetAddress.getByAddress(new byte[] {127, 0, 0, 1});
        try (ServerSocket party0 = new ServerSocket(0, 1, loopback);
                ServerSocket party1 = new ServerSocket(0, 1, loopback)) {
            GatewayCommand command = new GatewayCommand();
            new CommandLine(command)
                    .parseArgs(
                            "--party0=127.0.0.1:" + party0.getLocalPort(),
                            "--party1=127.0.0.1:" + party1.getLocalPort(),
                            "--folder=" + folder,
                            "--listen=127.0.0.1:0",
                            "--no-evm",
                            "--chain-id=10",
                            "--public-contracts=" + right,
                            "--public-contracts=" + wrong);

            assertThatThrownBy(command::call).hasMessageContaining(wrong + ": has no contract on chain 10");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--cover=6", "--proxy=socks5h://127.0.0.1:1", "--no-remember"})
    void valuesAreNotRememberedWithSettingsThatThisDefeats(String flag, @TempDir Path folder) {
        GatewayCommand command = new GatewayCommand();
        new CommandLine(command)
                .parseArgs(
                        "--party0=127.0.0.1:2",
                        "--party1=127.0.0.1:3",
                        "--folder=" + folder,
                        "--remember-values",
                        flag);

        assertThatThrownBy(command::call).hasMessageContainingAll("--remember-values: ", "Leave one of them out.");
    }

    @ParameterizedTest
    @CsvSource({
        "--listen=0.0.0.0:0, Add --secret-url",
        "--listen=[::]:0, Add --secret-url",
        "--checkpoint=0x0000000000000000000000000000000000000000000000000000000000000001, needs --consensus URL"
    })
    void anOptionThatIsUnsafeAloneIsRefused(String flag, String advice, @TempDir Path folder) {
        GatewayCommand command = new GatewayCommand();
        new CommandLine(command).parseArgs("--party0=127.0.0.1:2", "--party1=127.0.0.1:3", "--folder=" + folder, flag);

        assertThatThrownBy(command::call).hasMessageContaining(advice);
    }

    private static String listOf(int chainId) {
        return "{\"tokens\": [{\"chainId\": " + chainId + ", \"address\": \"0x" + "a1".repeat(20) + "\"}]}";
    }
}
