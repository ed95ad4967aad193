package org.morphogen.server.zookeeper;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.apache.curator.framework.AuthInfo;
import org.morphogen.transport.TokenFile;

/**
 * The password that {@code morphogen zookeeper} can demand of every session. No record's ACL names it, so each server of an
 * ensemble may have its own, and it can change at any restart.
 */
public final class SessionPassword {
    public static final String SCHEME = "morphogen";

    private SessionPassword() {}

    /** Returns what a client sends; fails with SETTINGS_INVALID, which names the setting, if the file has no password. */
    public static AuthInfo in(String setting, Path file) {
        return new AuthInfo(SCHEME, TokenFile.read(setting, file).getBytes(StandardCharsets.UTF_8));
    }

    /** Does the same for a client's setting. */
    public static AuthInfo in(Path file) {
        return in("zookeeper.sessionPasswordFile", file);
    }
}
