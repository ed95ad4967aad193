package org.morphogen.coordinator.generation.view;

/**
 * Where clients reach a node.
 *
 * @param endpoint host:port for gRPC
 * @param webEndpoint host:port for web pages; empty if they do not reach it
 * @param folds whether it takes queries with folds
 */
public record NodeAddress(String endpoint, String webEndpoint, boolean folds) {
    /** Creates the address of a node that has not said what it can do. */
    public NodeAddress(String endpoint) {
        this(endpoint, "", false);
    }
}
