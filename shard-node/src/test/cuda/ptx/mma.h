// The tensor cores' products m16n8k256 over bits and m16n8k32 over bytes. In both, k spans eight 32-bit words.
//
// The fragments follow the strides that CUTLASS states for these instructions, and not the kernels' own comments, so that a
// misreading of the layout cannot cancel out. The strides are in elements, of matrices that are stored column by column.
#pragma once
#include <cstring>

#include "kernel.h"

namespace ptx::mma {

constexpr unsigned M = 16, N = 8, K_WORDS = 8;

struct Strides {
    unsigned in_quad, quad, odd_register, upper_registers;

    constexpr unsigned element(unsigned lane, unsigned fragment) const {
        return lane % 4 * in_quad + lane / 4 * quad + fragment % 2 * odd_register + fragment / 2 * upper_registers;
    }
};

constexpr Strides C{32, 1, 16, 8};

struct Bits {
    using Row = std::array<u64, 4>;
    static constexpr unsigned PER_WORD = 32;
    static constexpr Strides A{512, 1, 8, 2048}, B{256, 1, 1024, 0};

    static u32 product(u64 a, u64 b) { return __builtin_popcountll(a & b); }
};

struct Bytes {
    using Row = std::array<uint8_t, 32>;
    static constexpr unsigned PER_WORD = 4;
    static constexpr Strides A{64, 1, 8, 256}, B{32, 1, 128, 0};

    static u32 product(uint8_t a, uint8_t b) { return a * b; }
};

template <size_t COUNT>
using Fragments = std::array<Register<u32>, COUNT>;

template <typename Elements, unsigned ROWS, size_t COUNT>
auto gather(Registers &warp, const Fragments<COUNT> &fragments, Strides strides) {
    u32 words[ROWS][K_WORDS] = {};
    for (unsigned fragment = 0; fragment < COUNT; fragment++) {
#pragma GCC unroll 32
        for (unsigned lane = 0; lane < WARP; lane++) {
            unsigned element = strides.element(lane, fragment);
            words[element % ROWS][element / ROWS / Elements::PER_WORD] = warp[fragments[fragment]][lane];
        }
    }
    std::array<typename Elements::Row, ROWS> rows;
    memcpy(rows.data(), words, sizeof words);
    return rows;
}

// Computes d = a * b + c.
template <typename Elements>
void multiply(Registers &warp, const Fragments<4> &d, const Fragments<4> &a, const Fragments<2> &b, const Fragments<4> &c) {
    auto rows = gather<Elements, M>(warp, a, Elements::A);
    auto columns = gather<Elements, N>(warp, b, Elements::B);
    Lanes<u32> sums[] = {warp[c[0]], warp[c[1]], warp[c[2]], warp[c[3]]};
    for (unsigned fragment = 0; fragment < d.size(); fragment++) {
        for (unsigned lane = 0; lane < WARP; lane++) {
            unsigned element = C.element(lane, fragment);
            u32 sum = sums[fragment][lane];
            for (size_t k = 0; k < rows[0].size(); k++) {
                sum += Elements::product(rows[element % M][k], columns[element / M][k]);
            }
            warp[d[fragment]][lane] = sum;
        }
    }
}

}  // namespace ptx::mma
