package org.morphogen.bench.wallet;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Makes the folders of new gateways inside a run's folder. */
record GatewayFolders(Path folder) {
    private static final String EVM_SCRIPTS = "evm-*.mjs";

    /** Returns a folder for a gateway that has nothing but the EVM, which takes npm a while to make. */
    Path create() throws IOException {
        Path own = Files.createTempDirectory(folder, "gateway-");
        copyEvm(folder, own);
        return own;
    }

    /** Keeps a gateway's EVM for later ones. */
    void keepEvm(Path gatewayFolder) throws IOException {
        copyEvm(gatewayFolder, folder);
    }

    private static void copyEvm(Path from, Path to) throws IOException {
        try (DirectoryStream<Path> scripts = Files.newDirectoryStream(from, EVM_SCRIPTS)) {
            for (Path script : scripts) {
                if (Files.notExists(to.resolve(script.getFileName()))) {
                    Files.copy(script, to.resolve(script.getFileName()));
                }
            }
        }
    }
}
