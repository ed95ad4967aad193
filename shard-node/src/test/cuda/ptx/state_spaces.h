// The memory that a launch sees, with the checks of each access.
#pragma once
#include <algorithm>

#include "kernel.h"

namespace ptx {

enum class Space { PARAMETERS, CONSTANT, GLOBAL, SHARED };
enum class Access { READ, WRITE, ATOMIC };

// As on a GPU, dynamic shared memory does not start at address 0.
constexpr u32 SHARED_BASE = 1024;

class StateSpaces {
  public:
    StateSpaces(const Kernel &kernel, const Launch &launch)
        : parameters{reinterpret_cast<u64>(launch.parameters), kernel.parameter_bytes},
          constants(kernel.constants),
          globals(launch.memory),
          shared(launch.shared_bytes / sizeof(u32)),
          uses(shared.size()) {
        globals.insert(globals.end(), kernel.globals.begin(), kernel.globals.end());
    }

    // Fills shared memory with noise, so that nothing reads zeros or an earlier block's data by chance.
    void begin_block(u32 seed) {
        for (size_t word = 0; word < shared.size(); word++) {
            shared[word] = (seed + u32(word)) * 0x9e3779b1;
        }
    }

    // Orders all earlier accesses before all later ones.
    void barrier() {
        phase += PHASE_STEP;
        if (phase == 0) {
            std::fill(uses.begin(), uses.end(), Use{});
            phase = PHASE_STEP;
        }
    }

    template <Space SPACE, Access ACCESS, size_t BYTES>
    void *resolve(u64 address, u32 thread) {
        if (address % BYTES != 0) {
            throw Fault("a misaligned address");
        }
        if constexpr (SPACE == Space::SHARED) {
            if (!Range{SHARED_BASE, shared.size() * sizeof(u32)}.holds(address, BYTES)) {
                throw Fault("an access outside shared memory");
            }
            address -= SHARED_BASE;
            for (size_t byte = 0; byte < BYTES; byte += sizeof(u32)) {
                record<ACCESS>(uses[(address + byte) / sizeof(u32)], phase + thread);
            }
            return reinterpret_cast<char *>(shared.data()) + address;
        } else if constexpr (SPACE == Space::PARAMETERS) {
            address += parameters.begin;
            if (!parameters.holds(address, BYTES)) {
                throw Fault("an access outside the parameters");
            }
        } else {
            require_within(SPACE == Space::GLOBAL ? globals : constants, address, BYTES);
        }
        return reinterpret_cast<void *>(address);
    }

  private:
    // Who has used a word of shared memory: the phase plus a thread or SEVERAL. A phase is the time between two barriers.
    struct Use {
        u32 reader;
        u32 writer;
        u32 atomic_writer;
    };
    static constexpr u32 SEVERAL = 1024;
    static constexpr u32 PHASE_STEP = 2048;

    Range parameters;
    std::vector<Range> constants;
    std::vector<Range> globals;
    std::vector<u32> shared;
    std::vector<Use> uses;
    u32 phase = 0;

    template <Access ACCESS>
    void record(Use &use, u32 own) const {
        auto is_other = [&](u32 user) { return (user >= phase) & (user != own); };
        if (is_other(use.writer) || (ACCESS != Access::READ && is_other(use.reader)) ||
            (ACCESS != Access::ATOMIC && is_other(use.atomic_writer))) {
            throw Fault("a race in shared memory");
        }
        u32 &user = ACCESS == Access::READ ? use.reader : ACCESS == Access::WRITE ? use.writer : use.atomic_writer;
        user = is_other(user) ? phase + SEVERAL : own;
    }

    // The range moves to the front, where the next lane finds it at once.
    static void require_within(std::vector<Range> &ranges, u64 address, u64 bytes) {
        if (!ranges.empty() && ranges.front().holds(address, bytes)) {
            return;
        }
        auto found = std::find_if(ranges.begin(), ranges.end(), [=](Range range) { return range.holds(address, bytes); });
        if (found == ranges.end()) {
            throw Fault("an access outside all allocations");
        }
        std::iter_swap(ranges.begin(), found);
    }
};

}  // namespace ptx
