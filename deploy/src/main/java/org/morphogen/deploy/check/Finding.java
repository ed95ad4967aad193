package org.morphogen.deploy.check;

/** One result of {@code morphogen check}. */
public record Finding(Level level, String text) {
    /** How a finding bears on the exit code. */
    public enum Level {
        OK,
        /** It may be temporary, intended or somebody else's fault, so it must not block a service's start. */
        WARNING,
        /** The settings cannot work. */
        WRONG
    }

    public Finding {
        text = text.endsWith(".") ? text : text + ".";
    }
}
