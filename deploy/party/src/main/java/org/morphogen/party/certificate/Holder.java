package org.morphogen.party.certificate;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.morphogen.failure.FailureReason;

/**
 * Who gets a certificate.
 *
 * @param role what the holder is to the party; written into the certificate unless it is {@link #ZOOKEEPER}
 * @param hosts names and addresses at which others reach the holder
 */
public record Holder(String role, String name, List<String> hosts) {
    /** Not a role of Morphogen's: ZooKeeper's servers command nobody. */
    static final String ZOOKEEPER = "zookeeper";

    private static final List<String> PEOPLE = List.of("operator", "viewer");
    static final List<String> ROLES = List.of("node", "coordinator", "operator", "viewer", ZOOKEEPER);
    private static final Pattern FORM = Pattern.compile("([a-z]+):([A-Za-z0-9][A-Za-z0-9._-]{0,63})(?:@(\\S+))?");

    /** Reads ROLE:NAME or ROLE:NAME@HOST,HOST. */
    public static Holder parse(String text) {
        Matcher parts = FORM.matcher(text);
        if (!parts.matches() || !ROLES.contains(parts.group(1))) {
            throw FailureReason.REQUEST_INVALID.because("'" + text + "' is not ROLE:NAME@HOST, such as"
                    + " node:node-a@10.0.0.30. Roles are " + String.join(", ", ROLES) + ".");
        }
        List<String> hosts =
                parts.group(3) == null ? List.of() : List.of(parts.group(3).split(","));
        boolean isServer = !PEOPLE.contains(parts.group(1));
        if (isServer && hosts.isEmpty()) {
            throw FailureReason.REQUEST_INVALID.because(
                    "'" + text + "': this role accepts connections and needs a host, as in " + text + "@10.0.0.30.");
        }
        return new Holder(parts.group(1), parts.group(2), hosts);
    }

    /** Returns whether the subject of a certificate is a process, which connects to ZooKeeper; people do not. */
    static boolean callsZooKeeper(String subject) {
        return PEOPLE.stream().noneMatch(role -> subject.contains("OU=" + role));
    }

    /** Returns the holder as the subject of a certificate. */
    String subject() {
        String organisation = role.equals(ZOOKEEPER) ? "" : ",OU=" + role;
        return "CN=" + name + organisation;
    }
}
