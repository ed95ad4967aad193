// The controls for tests of the processor's CUDA driver, and its own kernels for tests. See driver.cpp. The driver's
// own functions are not declared, since JCuda finds them by name.
#pragma once
#include <cstddef>
#include <cstdint>

namespace host_gpu {

// Some values of CUresult.
enum Result : int {
    SUCCESS = 0,
    INVALID_VALUE = 1,
    OUT_OF_MEMORY = 2,
    NOT_INITIALIZED = 3,
    NO_DEVICE = 100,
    INVALID_DEVICE = 101,
    INVALID_CONTEXT = 201,
    INVALID_PTX = 218,
    UNSUPPORTED_PTX_VERSION = 222,
    INVALID_HANDLE = 400,
    NOT_FOUND = 500,
    NOT_READY = 600,
    ILLEGAL_ADDRESS = 700,
    LAUNCH_FAILED = 719,
};

// A kernel that only the driver's own tests use. It runs once for each launch, on the stream's thread. Returns nullptr,
// or what went wrong.
struct Probe {
    const char *name;
    size_t parameter_bytes;
    const char *(*run)(const void *parameters);
};
const Probe *find_probe(const char *name);

}  // namespace host_gpu

extern "C" {
// Restores the state after loading the library: no devices, no faults, nothing allocated.
void morphogen_host_gpu_reset();
// Sets the number of devices and the memory of each.
void morphogen_host_gpu_devices(int count, int64_t bytes_each);
// Sets the compute capability of a device.
void morphogen_host_gpu_compute_capability(int device, int major, int minor);
// Sets the number of a device's multiprocessors, which decides how scans are divided into blocks.
void morphogen_host_gpu_multiprocessors(int device, int count);
// Sets the driver's version, e.g. 13000 for CUDA 13.0.
void morphogen_host_gpu_driver_version(int version);
// Makes the nth next call of a function (1 is the next) return this result and do nothing. "execute" is the work of
// streams.
void morphogen_host_gpu_fail(const char *function, int nth, int result);
// Makes every call that uses the device return this result from now on.
void morphogen_host_gpu_lose(int device, int result);
// Set whether kernels compute anything, and whether streams wait before they start new work.
void morphogen_host_gpu_compute(int computing);
void morphogen_host_gpu_pause(int paused);
// Returns a count; see driver.cpp. Returns -1 for an unknown name.
int64_t morphogen_host_gpu_count(const char *what);
// Returns the work that streams got since the last call, in order, one line each: the bytes of a copy or a zeroing, or
// the name, grid, block and shared memory of a kernel. The first call starts the recording, which a reset ends.
const char *morphogen_host_gpu_journal();
// Returns what the driver last found wrong, or "" if nothing, and forgets it.
const char *morphogen_host_gpu_complaint();
}
