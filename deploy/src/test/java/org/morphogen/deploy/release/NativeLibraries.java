package org.morphogen.deploy.release;

import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContextBuilder;
import org.morphogen.node.GpuRoom;
import org.morphogen.transport.SslContexts;

/** Prints which native libraries load. ReleaseIT runs it inside the image. */
final class NativeLibraries {
    private NativeLibraries() {}

    public static void main(String[] arguments) {
        var _ = SslContexts.withoutSessions(SslContextBuilder.forClient());
        System.out.println("TLS: " + OpenSsl.versionString());
        System.out.println(GpuRoom.measure());
    }
}
