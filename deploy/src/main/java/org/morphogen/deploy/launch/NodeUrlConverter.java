package org.morphogen.deploy.launch;

import java.net.URI;
import java.net.URISyntaxException;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads the URL of an execution client. The error does not quote it, since it may contain a key. */
final class NodeUrlConverter implements ITypeConverter<URI> {
    /** Does the same for a consensus client. */
    static final class Consensus implements ITypeConverter<URI> {
        @Override
        public URI convert(String text) {
            return parse(text, "http://127.0.0.1:5052");
        }
    }

    @Override
    public URI convert(String text) {
        return parse(text, "http://127.0.0.1:8545");
    }

    private static URI parse(String text, String example) {
        try {
            URI url = new URI(text);
            if (!url.isAbsolute()) {
                throw new URISyntaxException(text, "no scheme");
            }
            return url;
        } catch (URISyntaxException _) {
            throw new TypeConversionException("must be a URL such as " + example);
        }
    }
}
