/* Kernels that write rows to GPU memory, change them there, and read them back. */

#include "layout.cuh"

/*
 * Plain rows on the device, and where they belong in the chunk. For slice_rows, first_row and rows are multiples of 32.
 */
struct RowsArguments {
    uint32_t *sliced;
    uint32_t *plain;
    uint64_t first_row;
    uint32_t rows;
    uint32_t row_words;
};

/* Transposes 32 words of 32 bits, one in each lane: bit i of lane k goes to bit k of lane i. */
DEVICE uint32_t transpose_bits(uint32_t word) {
    uint32_t kept = 0;
    int lane = threadIdx.x & (WARP - 1);
    for (int bit = 0; bit < WARP; bit++) {
        uint32_t column = warp_ballot(word >> bit & 1);
        kept = lane == bit ? column : kept;
    }
    return kept;
}

/* Converts plain rows to the chunk's layout. Each warp takes one word of 32 rows, and the next warp the next word. */
KERNEL(slice_rows, 4, RowsArguments) {
    int lane = threadIdx.x & (WARP - 1);
    uint64_t tasks = (uint64_t)(a.rows / WARP) * a.row_words;
    for (uint64_t task = (uint64_t)blockIdx.x * WARPS + threadIdx.x / WARP; task < tasks;
         task += (uint64_t)gridDim.x * WARPS) {
        uint32_t word = (uint32_t)(task % a.row_words);
        uint64_t row = task / a.row_words * WARP;
        uint32_t bits = transpose_bits(a.plain[(row + lane) * a.row_words + word]);
        a.sliced[group_at(a.first_row + row, a.row_words, word) + bit_at(lane)] = bits;
    }
}

/* Converts rows of the chunk back to plain rows. Here, first_row and rows can be any numbers. */
KERNEL(plain_rows, 4, RowsArguments) {
    int lane = threadIdx.x & (WARP - 1);
    uint64_t first_group = a.first_row / WARP;
    uint64_t groups = (a.first_row + a.rows + WARP - 1) / WARP - first_group;
    uint64_t tasks = groups * a.row_words;
    for (uint64_t task = (uint64_t)blockIdx.x * WARPS + threadIdx.x / WARP; task < tasks;
         task += (uint64_t)gridDim.x * WARPS) {
        uint32_t word = (uint32_t)(task % a.row_words);
        uint64_t row = (first_group + task / a.row_words) * WARP;
        uint32_t bits = transpose_bits(a.sliced[group_at(row, a.row_words, word) + bit_at(lane)]);
        uint64_t at = row + lane - a.first_row;
        if (row + lane >= a.first_row && at < a.rows) {
            a.plain[at * a.row_words + word] = bits;
        }
    }
}

/* A row of any chunk on the device. */
struct RowPlace {
    const uint32_t *sliced;
    uint64_t row;
};

struct GatherArguments {
    const RowPlace *places;
    uint32_t *plain;
    uint32_t count;
    uint32_t row_words;
};

/* Converts single rows back to plain rows. Each thread collects the bits of one word. */
KERNEL(gather_rows, 4, GatherArguments) {
    for (uint32_t at = blockIdx.x * THREADS + threadIdx.x; at < a.count * a.row_words; at += gridDim.x * THREADS) {
        RowPlace place = a.places[at / a.row_words];
        const uint32_t *group = place.sliced + group_at(place.row, a.row_words, at % a.row_words);
        uint32_t word = 0;
        for (uint32_t bit = 0; bit < 32; bit++) {
            word |= (group[bit_at(bit)] >> (place.row & 31) & 1) << bit;
        }
        a.plain[at] = word;
    }
}

/* Differences to XOR into rows: for each its row's number in the chunk, and as many words as a row has. */
struct MergeArguments {
    uint32_t *sliced;
    const uint32_t *row_numbers;
    const uint32_t *differences;
    uint32_t count;
    uint32_t row_words;
};

/*
 * XORs differences into rows. Each thread takes two adjacent bits of a difference. Other differences may change the
 * same words, so the XOR must be atomic.
 */
KERNEL(merge_rows, 4, MergeArguments) {
    uint64_t tasks = (uint64_t)a.count * a.row_words * (WARP / 2);
    for (uint64_t task = (uint64_t)blockIdx.x * THREADS + threadIdx.x; task < tasks;
         task += (uint64_t)gridDim.x * THREADS) {
        uint32_t bit = (uint32_t)(task % (WARP / 2)) * 2;
        uint64_t at = task / (WARP / 2);
        uint64_t row = a.row_numbers[at / a.row_words];
        uint32_t two = a.differences[at] >> bit;
        unsigned long long value = (unsigned long long)(two & 1) << (row & 31) |
                                   (unsigned long long)(two >> 1 & 1) << (32 + (row & 31));
        uint64_t word = group_at(row, a.row_words, (uint32_t)(at % a.row_words)) + bit_at(bit);
        xor_into((unsigned long long *)(a.sliced + word), value);
    }
}
