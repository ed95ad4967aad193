package org.morphogen.node.engine;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class NativeLibraryTest {
    @Test
    void saysThatTheBuildMadeNone() {
        assertThat(NativeLibrary.load("native/nowhere/libmorphogen-scan.so").engine())
                .isInstanceOfSatisfying(
                        EngineAvailability.Unavailable.class,
                        lacks -> assertThat(lacks.reason()).contains("has no library for", "C compiler"));
    }

    /** The long tier names the plans of its emulated processor, so that the engines' tests cannot pass without them. */
    @Test
    @Tag("long")
    void findsTheLibraryOfThisMachine() {
        assertThat(RunnableEngines.eachPlanOf(NativeLibrary.HERE))
                .map(HostEngine::name)
                .first()
                .asString()
                .matches("native, " + System.getProperty("plan", ".+"));
        assertThat(RunnableEngines.expandersInC()).isNotEmpty();
    }

    @Test
    void saysThatAFileIsNoLibrary() {
        assertThat(NativeLibrary.load("NativeLibraryTest.class").engine())
                .isInstanceOfSatisfying(
                        EngineAvailability.Unavailable.class,
                        lacks -> assertThat(lacks.reason()).contains("cannot be loaded"));
    }
}
