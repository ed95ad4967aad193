package org.morphogen.settings;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Describes one key of a settings file, a component of a settings record. A key without a default is required. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Setting {
    /** Returns one sentence that explains the key in the {@link SettingsDocumentation}. */
    String value();

    /**
     * Returns the value that the key has if it is absent, written as in the file; empty for a required or an Optional
     * key.
     */
    String byDefault() default "";

    /** Returns whether the value may hold a password, and is not shown. */
    boolean secret() default false;

    /** Returns whether a text is a path, and so starts at the file's folder, unless it is a URL. */
    boolean pathOrUrl() default false;
}
