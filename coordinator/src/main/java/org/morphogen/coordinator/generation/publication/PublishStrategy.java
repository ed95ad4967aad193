package org.morphogen.coordinator.generation.publication;

/** What the served generation may give up for the next one, if nodes have no room for both. */
public enum PublishStrategy {
    /** Nothing: the publication fails without room. */
    SIDE_BY_SIDE,
    /** One replica of each chunk, so that the party goes on answering. */
    ROLLING,
    /** All of it: the party answers nothing until the next one is loaded. */
    PAUSE
}
