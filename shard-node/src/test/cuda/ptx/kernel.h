// An interpreter of the PTX that nvcc makes of our kernels. It runs 32 lanes at a time, and one block after another.
//
// It is stricter than a GPU. It refuses accesses that are misaligned or out of bounds, races in shared memory, and warp
// operations that some lanes miss. Warps run in random order. It cannot tell that a write to global memory should be atomic.
#pragma once
#include <array>
#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <tuple>
#include <vector>

namespace ptx {

using u16 = uint16_t;
using u32 = uint32_t;
using u64 = uint64_t;

constexpr unsigned WARP = 32;

// A set of lanes.
using Mask = u32;
constexpr Mask ALL = ~Mask{0};

// One register in all lanes. Predicates and 16-bit numbers take 32 bits too.
template <typename Word>
using Lanes = std::array<Word, WARP>;

inline Mask mask_of(const Lanes<u32> &predicate) {
    Mask mask = 0;
    for (unsigned lane = 0; lane < WARP; lane++) {
        mask |= predicate[lane] << lane;
    }
    return mask;
}

template <typename Word>
struct Register {
    size_t index;
};

constexpr Register<u32> THREAD{0}, BLOCK_X{1}, BLOCK_Y{2}, GRID_X{3};

// A warp's registers. Constants have registers too, so that all operands are alike.
class Registers {
  public:
    template <typename Word>
    Lanes<Word> &operator[](Register<Word> which) {
        return std::get<std::vector<Lanes<Word>>>(files)[which.index];
    }

    template <typename Word>
    Register<Word> add(Word value) {
        auto &file = std::get<std::vector<Lanes<Word>>>(files);
        file.emplace_back().fill(value);
        return {file.size() - 1};
    }

  private:
    std::tuple<std::vector<Lanes<u32>>, std::vector<Lanes<u64>>> files;
};

// What is wrong with a kernel's text, or with what it does.
struct Fault : std::runtime_error {
    using std::runtime_error::runtime_error;
};

struct Range {
    u64 begin;
    u64 bytes;

    bool holds(u64 address, u64 length) const { return length <= bytes && address - begin <= bytes - length; }
};

class StateSpaces;
using Action = std::function<void(Registers &, Mask, StateSpaces &)>;

struct Instruction {
    enum Kind { PLAIN, COLLECTIVE, BARRIER, BRANCH, RETURN };
    enum Guard { ALWAYS, IF_TRUE, IF_FALSE };

    Kind kind = PLAIN;
    Guard guard = ALWAYS;
    Register<u32> predicate{};
    Action action;
    size_t target = 0;
    int line = 0;
};

struct Kernel {
    size_t parameter_bytes = 0;
    std::vector<Instruction> code;
    // One for each warp, and at least one. They keep their contents between launches, which a kernel must not rely on.
    std::vector<Registers> warps{1};
    std::deque<std::vector<uint8_t>> variables;
    std::vector<Range> globals;
    std::vector<Range> constants;
};

struct Launch {
    unsigned grid_x;
    unsigned grid_y;
    unsigned threads;
    size_t shared_bytes;
    const void *parameters;
    // The device's allocations.
    std::vector<Range> memory;
};

// Returns a module's kernel, or nullptr if it has none of that name. Throws Fault at an unknown instruction.
std::shared_ptr<Kernel> parse(const std::string &module, const std::string &name);

// Runs a whole grid on the calling thread. Throws Fault.
void run(Kernel &kernel, const Launch &launch);

}  // namespace ptx
