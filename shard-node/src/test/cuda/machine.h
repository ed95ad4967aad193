// The state of the processor's driver: devices, streams, events, modules. One lock guards all of it. Streams take the
// lock between two pieces of work, never during one.
#pragma once
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "driver.h"
#include "memory.h"
#include "ptx/kernel.h"

namespace host_gpu {

constexpr int MOST_DEVICES = 16;

// A device. Its address is also the handle of its context.
struct Device {
    int index;
    size_t bytes;
    int major = 9;
    int minor = 0;
    int multiprocessors = 4;
    int retained = 0;
    // The result of every call after the device is lost or a kernel has failed. As on a real device, it stays.
    int stuck = SUCCESS;
};

struct Event {
    Device *device;
    bool timed;
    uint64_t recorded = 0;  // how often it was recorded
    uint64_t done = 0;      // how many of these recordings were reached
    std::chrono::steady_clock::time_point at;
};

// A piece of a stream's work. It runs without the lock and returns a Result.
struct Work {
    std::function<int()> run;
    // Runs afterwards, under the lock, even if the device has failed and `run` was skipped.
    std::function<void()> after;
    // If set, the stream waits until the event is done `times` times, and runs nothing.
    std::shared_ptr<Event> event;
    uint64_t times = 0;
};

// A queue of work with a thread of its own.
struct Stream {
    Device *device;
    std::deque<Work> queue;
    uint64_t asked = 0;
    uint64_t done = 0;
    bool closing = false;
};

struct Module {
    Device *device;
    std::string text;
};

struct Function {
    uintptr_t module;
    const Probe *probe;
    std::shared_ptr<ptx::Kernel> kernel;
    std::string name;
    int most_dynamic_bytes;

    size_t parameter_bytes() const {
        return probe != nullptr ? probe->parameter_bytes : kernel->parameter_bytes;
    }
};

struct Fault {
    std::string function;
    int nth;
    int result;
};

struct Machine {
    std::mutex lock;
    std::condition_variable changed;
    Device devices[MOST_DEVICES];
    int device_count = 0;
    int driver_version = 13000;
    bool initialised = false;
    bool paused = false;
    // Whether kernels compute anything.
    std::atomic<bool> computing{true};
    Memory device_memory;
    Memory pinned_memory;
    // Objects by handle. No handle is used twice.
    uintptr_t last_handle = 0x10000;
    std::map<uintptr_t, std::shared_ptr<Stream>> streams;
    std::map<uintptr_t, std::shared_ptr<Event>> events;
    std::map<uintptr_t, Module> modules;
    std::map<uintptr_t, Function> functions;
    // Streams whose threads are still running.
    std::vector<std::shared_ptr<Stream>> running;
    std::vector<Fault> faults;
    std::map<std::string, int64_t> counts;
    std::string complaint;
    // The recorded work of streams, one line each.
    std::string journal;
    bool keeps_journal = false;

    Machine();
    uintptr_t new_handle() {
        return last_handle += 16;
    }
    // Returns SUCCESS, or the result that a test wants this call to have.
    int injected(const std::string &function);
    int complain(int result, const std::string &what);
    void note(const std::string &what);
    void stick(Device &device, int result);

    uintptr_t new_stream(Device *device);
    void add(const std::shared_ptr<Stream> &stream, Work work);
    void wait_for(std::unique_lock<std::mutex> &held, Stream &stream);
    // Waits until the device has finished its work, or all devices if it is nullptr.
    void wait_for_all(std::unique_lock<std::mutex> &held, const Device *device);
    void serve(const std::shared_ptr<Stream> &stream);
    // Frees everything that a context still owns, and counts it as leaks.
    void release(std::unique_lock<std::mutex> &held, Device &device);
    void forget(Device &device);
    int64_t owned(const Device &device) const;
    void reset();
};

// Returns the only machine. It is never destroyed, since its threads use it until the process ends.
Machine &machine();

// Whether the device returns this result for all later calls too.
bool sticks(int result);

}  // namespace host_gpu
