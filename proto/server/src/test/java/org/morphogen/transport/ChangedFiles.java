package org.morphogen.transport;

/** Spares tests of other packages the wait for {@link ReloadingFiles}. */
public final class ChangedFiles {
    private ChangedFiles() {}

    public static void readNow() {
        ReloadingFiles.checkAll();
    }
}
