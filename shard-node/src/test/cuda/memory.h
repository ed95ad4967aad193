// The memory of the processor's driver: its blocks, and whether anything was written beside them. The caller holds the
// driver's lock.
#pragma once
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <string>

#include "ptx/kernel.h"

namespace host_gpu {

// A piece of device memory or of pinned memory.
struct Block {
    int device;
    size_t bytes;
    size_t used_by = 0;  // running copies; for pinned memory only

    bool holds(uintptr_t start, uintptr_t address, size_t length) const {
        return address >= start && length <= bytes && address - start <= bytes - length;
    }
};

// Blocks of one kind. Each is filled with 0xA5, so that nothing reads zeros by chance, and lies between two red zones.
// Freed blocks are kept for a while, filled with 0xDE, so that writes to them are detected and cannot harm the JVM.
class Memory {
  public:
    static constexpr size_t RED_ZONE = 512;
    static constexpr size_t KEPT = size_t{32} << 20;
    // Blocks of this size take no RAM while they hold zeros, so that a small machine can stand in for a large card.
    static constexpr size_t SPARSE = size_t{256} << 20;

    static void fill(uintptr_t address, int value, size_t bytes);
    // Returns 0 if the machine has no more memory.
    uintptr_t allocate(int device, size_t bytes);
    // Returns false if no block starts there. Sets `complaint` in that case, or if a red zone was written to.
    bool release(uintptr_t address, std::string &complaint);
    // Returns the block that contains a whole range, or nullptr.
    Block *find(uintptr_t address, size_t length);
    // Returns the block that starts there, or nullptr.
    Block *starting_at(uintptr_t address);
    // Whether the address lies in a freed block.
    bool is_freed(uintptr_t address) const;
    // Returns an error if a red zone was written to, otherwise "".
    std::string broken_fence() const;
    // Does the same, and also checks the freed blocks. Reads all memory that is kept.
    std::string damage() const;
    std::vector<ptx::Range> ranges(int device) const;
    size_t live_blocks(int device) const;
    size_t live_bytes(int device) const;
    void release_all(int device);
    // Releases all blocks, and unmaps the freed ones too.
    void clear();

  private:
    struct Freed {
        uintptr_t address;
        size_t bytes;
    };
    std::map<uintptr_t, Block> live;
    std::deque<Freed> freed;
    size_t freed_bytes = 0;

    void drop_oldest();
};

}  // namespace host_gpu
