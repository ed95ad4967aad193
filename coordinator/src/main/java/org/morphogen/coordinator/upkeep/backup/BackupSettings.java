package org.morphogen.coordinator.upkeep.backup;

import java.time.Duration;
import org.morphogen.settings.Setting;

/**
 * Settings for backups.
 *
 * @param to a folder, or {@code s3://BUCKET/PREFIX}
 * @param every time from one backup to the next
 * @param keep how many are kept
 */
public record BackupSettings(
        @Setting(
                value = "Where backups go, if backups is set: a folder on another machine, or s3://BUCKET/PREFIX.",
                pathOrUrl = true)
        String to,

        @Setting(value = "Time from one backup to the next.", byDefault = "1d")
        Duration every,

        @Setting(value = "Number of backups that are kept.", byDefault = "3")
        int keep) {
    public BackupSettings {
        if (to.isBlank()) {
            throw new IllegalArgumentException("to: must name a folder or an S3 URL");
        }
        if (!to.startsWith("s3://") && to.matches("[A-Za-z][A-Za-z0-9+.-]+:/.*")) {
            throw new IllegalArgumentException("to: the only supported URL is s3://BUCKET/PREFIX, in lower case; mount"
                    + " other storage, and name its folder");
        }
        if (!every.isPositive()) {
            throw new IllegalArgumentException("every: must be positive");
        }
        if (keep < 1) {
            throw new IllegalArgumentException("keep: must be at least 1");
        }
    }

    /**
     * Returns the settings where backups begin only at some hours of the day. The time between them is counted from the
     * end of one, so without a shorter time the next would often be due too late on its day.
     */
    public BackupSettings withinHours() {
        return new BackupSettings(to, every.multipliedBy(3).dividedBy(4), keep);
    }
}
