package org.morphogen.transport;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What some files say together, read again when one of them has changed. Files that are broken, or do not fit together, are
 * reported, and what they said before stays in force. Thread-safe.
 */
public final class ReloadingFiles<T> {
    private static final Logger LOG = LoggerFactory.getLogger(ReloadingFiles.class);
    /** Short, since a caller that has lost its credential keeps its calls until the file is read. */
    private static final Duration PAUSE = Duration.ofSeconds(3);
    /** All that this process has opened; those that nobody uses any more drop out. */
    private static final Queue<WeakReference<ReloadingFiles<?>>> ALL = new ConcurrentLinkedQueue<>();

    private final List<Path> files;
    private final Supplier<T> reader;
    private final Runnable whenChanged;
    private List<String> read;
    private volatile T content;
    /** The state of the files when they could not be read the last time; empty if they could. */
    private List<String> broken = List.of();

    /** The day on which they were reported last. */
    private LocalDate reported = LocalDate.MIN;

    static {
        Thread.ofVirtual().name("certificates").start(ReloadingFiles::watch);
    }

    /**
     * Reads the files, and goes on watching them.
     *
     * @param reader reads the files' content; fails if it cannot be used
     */
    public ReloadingFiles(List<Path> files, Supplier<T> reader) {
        this(files, reader, () -> {});
    }

    /** Does the same, and runs {@code whenChanged} each time that other content has come into force. */
    public ReloadingFiles(List<Path> files, Supplier<T> reader, Runnable whenChanged) {
        this.files = List.copyOf(files);
        this.reader = reader;
        this.whenChanged = whenChanged;
        this.read = state();
        this.content = reader.get();
        ALL.add(new WeakReference<>(this));
    }

    /** Returns what the files say. */
    public T get() {
        return content;
    }

    private static void watch() {
        while (true) {
            try {
                Thread.sleep(PAUSE);
            } catch (InterruptedException e) {
                return;
            }
            checkAll();
            ServerRecheck.checkAll();
            Expiry.warn(Instant.now());
        }
    }

    /** Reads all files again that have changed. */
    public static void checkAll() {
        ALL.removeIf(one -> one.get() == null);
        for (WeakReference<ReloadingFiles<?>> one : ALL) {
            ReloadingFiles<?> files = one.get();
            if (files != null) {
                files.check();
            }
        }
    }

    private synchronized void check() {
        List<String> now = state();
        if (now.equals(read) || (now.equals(broken) && reported.equals(LocalDate.now(ZoneOffset.UTC)))) {
            return;
        }
        try {
            content = reader.get();
            read = now;
            broken = List.of();
            LOG.info("Reloaded {} after a change", files);
            whenChanged.run();
        } catch (RuntimeException e) {
            // Files are replaced one after the other, so the first failure may mean that the last one is still to come.
            boolean again = now.equals(broken);
            broken = now;
            if (again) {
                reported = LocalDate.now(ZoneOffset.UTC);
                LOG.error("{} has changed and cannot be used; keeping the previous contents. {}", files, reason(e));
            }
        }
    }

    private static String reason(RuntimeException e) {
        return String.valueOf(e.getMessage());
    }

    /** Returns a text for each file that differs when the file has been written or replaced. */
    private List<String> state() {
        List<String> states = new ArrayList<>();
        for (Path file : files) {
            try {
                BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
                states.add(attributes.size() + " " + attributes.lastModifiedTime() + " " + attributes.fileKey());
            } catch (IOException e) {
                states.add("unreadable");
            }
        }
        return states;
    }
}
