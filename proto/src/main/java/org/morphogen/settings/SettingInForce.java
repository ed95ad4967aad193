package org.morphogen.settings;

/**
 * A value that a process uses, for people who check its settings.
 *
 * @param key path of keys in the settings file
 * @param value as written in the file, so that what comes from the environment is not shown; hidden if it is secret;
 *     a path is resolved
 * @param source where the value comes from: the file, an environment variable, or this program's default
 */
public record SettingInForce(String key, String value, String source) {}
