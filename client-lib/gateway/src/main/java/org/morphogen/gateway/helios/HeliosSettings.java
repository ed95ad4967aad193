package org.morphogen.gateway.helios;

import java.net.URI;
import java.util.Optional;
import org.morphogen.hash.Bytes32;

/**
 * From where the light client Helios learns which block is the newest.
 *
 * @param consensus a consensus client with the light client API
 * @param checkpoint root of a recent consensus block to begin with; by default the one that was finalized at the last run
 */
public record HeliosSettings(URI consensus, Optional<Bytes32> checkpoint) {}
