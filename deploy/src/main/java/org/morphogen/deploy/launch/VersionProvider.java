package org.morphogen.deploy.launch;

import org.morphogen.runtime.metrics.Release;
import picocli.CommandLine.IVersionProvider;

/** The versions of the program and of Java. */
final class VersionProvider implements IVersionProvider {
    @Override
    public String[] getVersion() {
        return new String[] {"morphogen " + Release.VERSION, "Java " + Runtime.version()};
    }
}
