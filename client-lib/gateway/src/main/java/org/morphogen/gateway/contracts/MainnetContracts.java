package org.morphogen.gateway.contracts;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.morphogen.client.lookup.Address;
import org.morphogen.failure.FailureReason;

/** The default list. The build copies the provider's file into the jar, so that the two cannot differ. */
final class MainnetContracts {
    private static final String RESOURCE = "mainnet-contracts.ts";
    private static final Pattern ENTRY = Pattern.compile("^ *'(0x\\w+)',", Pattern.MULTILINE);

    private MainnetContracts() {}

    static List<Address> addresses() {
        try (InputStream in = Objects.requireNonNull(MainnetContracts.class.getResourceAsStream(RESOURCE))) {
            return ENTRY.matcher(new String(in.readAllBytes(), StandardCharsets.UTF_8))
                    .results()
                    .map(entry -> Address.parseStrict(entry.group(1)))
                    .toList();
        } catch (IOException e) {
            throw FailureReason.STORAGE_FAILED
                    .because("This program's own list of public contracts cannot be read.")
                    .causedBy(e);
        }
    }
}
