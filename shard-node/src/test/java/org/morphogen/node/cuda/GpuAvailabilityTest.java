package org.morphogen.node.cuda;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NeedsHostGpu
class GpuAvailabilityTest {
    private static final long BYTES = 64L << 20;

    private HostGpu gpus;

    @BeforeEach
    void twoDevices() {
        gpus = HostGpu.with(2, BYTES);
    }

    @AfterEach
    void forget() {
        gpus.assertNothingIsLeft();
        gpus.close();
    }

    @Test
    void tellsWhatThereIs() {
        gpus.setComputeCapability(0, 8, 0);

        assertThat(CudaDriver.find()).isInstanceOfSatisfying(GpuAvailability.Available.class, found -> {
            assertThat(found.leftOut()).isEmpty();
            assertThat(found.gpus())
                    .containsExactly(
                            new GpuProperties(0, "Processor as GPU 0", 8, 0, 4, 163 << 10, 164 << 10, BYTES, BYTES),
                            new GpuProperties(1, "Processor as GPU 1", 9, 0, 4, 227 << 10, 228 << 10, BYTES, BYTES));
        });
    }

    @Test
    void leavesOutWhatIsTooOldAndWhatDoesNotWork() {
        gpus.setComputeCapability(0, 7, 5);
        assertThat(CudaDriver.find())
                .isInstanceOfSatisfying(
                        GpuAvailability.Available.class,
                        found -> assertThat(found.leftOut())
                                .containsExactly("GPU 0 (Processor as GPU 0) has compute capability 7.5;"
                                        + " 8.0 or higher is required."));

        gpus.lose(1, 46);
        assertThat(reason())
                .isEqualTo("GPU 0 (Processor as GPU 0) has compute capability 7.5; 8.0 or higher is required."
                        + " GPU 1 cannot be used: cuDevicePrimaryCtxRetain: CUDA_ERROR_DEVICE_UNAVAILABLE (46).");
    }

    @Test
    void lacksDevices() {
        gpus.close();
        assertThat(reason()).isEqualTo("the NVIDIA driver finds no GPU; nvidia-smi lists the available GPUs.");
    }

    @Test
    void lacksADriverThatKnowsOurKernels() {
        gpus.setDriverVersion(12_090);
        assertThat(reason())
                .isEqualTo("the NVIDIA driver supports only CUDA 12.9; install a driver for CUDA 13.0 or newer.");
        gpus.setDriverVersion(13_010);
        assertThat(CudaDriver.find()).isInstanceOf(GpuAvailability.Available.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"cuDriverGetVersion", "cuInit", "cuDeviceGetCount"})
    void lacksADriverThatWorks(String function) {
        gpus.fail(function, 1, 999);
        assertThat(reason())
                .isEqualTo("the NVIDIA driver failed to initialize (" + function
                        + ": CUDA_ERROR_UNKNOWN (999)); run nvidia-smi for details.");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cuDeviceGetName",
                "cuDeviceTotalMem",
                "cuDeviceGetAttribute",
                "cuDevicePrimaryCtxRetain",
                "cuCtxSetCurrent",
                "cuMemGetInfo"
            })
    void leavesOutADeviceThatDoesNotTellWhatItIs(String function) {
        gpus.fail(function, 1, 801);
        assertThat(CudaDriver.find()).isInstanceOfSatisfying(GpuAvailability.Available.class, found -> {
            assertThat(found.gpus()).extracting(GpuProperties::index).containsExactly(1);
            assertThat(found.leftOut())
                    .containsExactly("GPU 0 cannot be used: " + function + ": CUDA_ERROR_NOT_SUPPORTED (801).");
        });
    }

    private static String reason() {
        return switch (CudaDriver.find()) {
            case GpuAvailability.Unavailable lacks -> lacks.reason();
            case GpuAvailability.Available runs -> "runs: " + runs;
        };
    }
}
