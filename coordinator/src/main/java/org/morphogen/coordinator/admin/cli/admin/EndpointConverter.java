package org.morphogen.coordinator.admin.cli.admin;

import org.morphogen.failure.MorphogenException;
import org.morphogen.transport.Endpoint;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Converts HOST:PORT on the command line to an endpoint. */
final class EndpointConverter implements ITypeConverter<Endpoint> {
    @Override
    public Endpoint convert(String text) {
        try {
            return Endpoint.parse(text);
        } catch (MorphogenException e) {
            throw new TypeConversionException(String.valueOf(e.getMessage()));
        }
    }
}
