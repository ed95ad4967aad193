package org.morphogen.gateway;

import java.net.URI;
import java.util.Optional;
import org.morphogen.hash.Bytes32;

/**
 * From where the light client Helios learns which block is the newest.
 *
 * @param consensus a consensus node with the light client interface
 * @param checkpoint hash of a recent consensus block to begin with; by default the one that Helios knows
 */
public record HeliosSettings(URI consensus, Optional<Bytes32> checkpoint) {}
