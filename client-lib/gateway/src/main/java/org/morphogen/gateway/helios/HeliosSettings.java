package org.morphogen.gateway.helios;

import java.net.URI;
import java.util.Optional;
import org.morphogen.hash.Bytes32;

/**
 * From where the light client Helios learns which block is the newest.
 *
 * @param consensus a consensus client with the light client API
 * @param checkpoint a recent finalized checkpoint root to begin with; by default that of the last run, or else the consensus
 *     client's
 */
public record HeliosSettings(URI consensus, Optional<Bytes32> checkpoint) {}
