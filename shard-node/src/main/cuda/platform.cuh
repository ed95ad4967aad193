/* What the kernels need from the GPU. */
#pragma once

#include <stdint.h>

/* Threads of a block, of every kernel. */
#define THREADS 256
#define WARP 32
#define WARPS (THREADS / WARP)

#define DEVICE __device__ __forceinline__
#define DEVICE_DATA __device__
#define DEVICE_CONSTANT __constant__

/*
 * Defines a kernel, which takes one struct. BLOCKS is how many of its blocks a multiprocessor should hold at once, at
 * least.
 */
#define KERNEL(NAME, BLOCKS, ARGUMENTS)                                                                                \
    extern "C" __global__ void __launch_bounds__(THREADS, BLOCKS) NAME(const __grid_constant__ ARGUMENTS a)

/* All shared memory is dynamic. Each kernel divides it as it needs. */
extern __shared__ uint4 shared_memory[];

DEVICE void block_barrier() { __syncthreads(); }

DEVICE uint32_t warp_ballot(bool bit) { return __ballot_sync(0xffffffffu, bit); }

DEVICE uint32_t warp_exchange(uint32_t value, int lane_distance) {
    return __shfl_xor_sync(0xffffffffu, value, lane_distance);
}

/* Reads data that is used only once, bypassing the first-level cache. */
DEVICE uint4 load_once(const uint4 *from) { return __ldcs(from); }

DEVICE uint32_t rotate_left(uint32_t word, int bits) { return __funnelshift_l(word, word, bits); }

DEVICE void xor_into(uint32_t *to, uint32_t value) { atomicXor(to, value); }

DEVICE void xor_into(unsigned long long *to, unsigned long long value) { atomicXor(to, value); }

#ifdef BYTE_MMA

/*
 * From compute capability 10 on, the tensor cores have no product of bits, and ptxas calls a slow routine for it. A scan
 * uses only the lowest bit of a count, and that of a sum of products of bytes depends on their lowest bits alone. So
 * eight products of shifted words do, without masks. The fragments lie as below.
 */
#define MMA_STEPS 8
#define MMA "mma.sync.aligned.m16n8k32.row.col.s32.u8.u8.s32 "

#else

#define MMA_STEPS 1
#define MMA "mma.sync.aligned.m16n8k256.row.col.s32.b1.b1.s32.and.popc "

#endif

/*
 * Does one step of the tensor cores over single bits: c[row][column] += number of k with a[row][k] & b[k][column], for
 * 16 rows, 256 k and 8 columns (mma.sync.m16n8k256). With lane = 4g + j: a = (row g, k-word j), (row g + 8, k-word j),
 * the same of k-word j + 4; b = (k-word j, column g), (k-word j + 4, column g); c = (g, 2j), (g, 2j + 1), (g + 8, 2j),
 * (g + 8, 2j + 1). The lowest bits of c are right after all MMA_STEPS steps.
 */
DEVICE void count_common_bits(uint32_t c[4], uint4 a, uint2 b, int step) {
    asm volatile(MMA "{%0, %1, %2, %3}, {%4, %5, %6, %7}, {%8, %9}, {%0, %1, %2, %3};"
                 : "+r"(c[0]), "+r"(c[1]), "+r"(c[2]), "+r"(c[3])
                 : "r"(a.x >> step), "r"(a.y >> step), "r"(a.z >> step), "r"(a.w >> step), "r"(b.x >> step),
                   "r"(b.y >> step));
}
