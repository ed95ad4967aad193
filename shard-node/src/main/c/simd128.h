/*
 * Scans with vectors of 16 bytes, by the method of avx2.h: NEON on ARM64, and SSSE3 on x86-64 without AVX2.
 */
typedef uint8_t bytes16 __attribute__((vector_size(16), aligned(1), may_alias));

#ifdef __aarch64__
#define SIMD_TARGET
#define LOOK_UP(table, index) ((bytes16)vqtbl1q_u8((uint8x16_t)(table), (uint8x16_t)(index)))
#else
#define SIMD_TARGET __attribute__((target("ssse3")))
#define LOOK_UP(table, index) ((bytes16)_mm_shuffle_epi8((__m128i)(table), (__m128i)(index)))
#endif
#define SIMD_INLINE static inline __attribute__((always_inline)) SIMD_TARGET
#define SIMD_UNROLL _Pragma("GCC unroll 16")

#define SIMD_BYTES 16
/* The number of vectors that a group's slices fill for 16 bytes of its rows. */
#define STRIP_VECTORS 8
#define OCTET_TABLES (2 * TILE_GROUPS)
#define SIMD_AHEAD_BYTES 4096

/* Bit j of a byte of vector i goes to bit i of that byte of vector j. */
SIMD_INLINE void simd_transpose(bytes16 v[OCTET]) {
    static const uint8_t MASKS[] = {[1] = 0x55, [2] = 0x33, [4] = 0x0f};
    SIMD_UNROLL for (int shift = 1; shift < OCTET; shift *= 2) {
        SIMD_UNROLL for (int i = 0; i < OCTET; i++) {
            if (!(i & shift)) {
                bytes16 differences = ((v[i] >> shift) ^ v[i | shift]) & MASKS[shift];
                v[i] ^= differences << shift;
                v[i | shift] ^= differences;
            }
        }
    }
}

/* Makes the tables of an octet for 16 groups. */
SIMD_INLINE void simd_tables(const uint8_t *bits, int64_t stride, int keys, bytes16 *tables) {
    const bytes16 nibbles = {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15};
    bytes16 rows[OCTET];
    SIMD_UNROLL for (int key = 0; key < OCTET; key++) {
        rows[key] = key < keys ? *(const bytes16 *)(bits + key * stride) : (bytes16){0};
    }
    simd_transpose(rows);
    for (int group = 0; group < SIMD_BYTES; group++) {
        SIMD_UNROLL for (int half = 0; half < 2; half++) {
            bytes16 table = {0};
            SIMD_UNROLL for (int bit = 0; bit < 4; bit++) {
                /* Both instruction sets give 0 for an index with the highest bit set. */
                bytes16 where_set = (((nibbles >> bit) & 1) - 1) | (uint8_t)group;
                table ^= LOOK_UP(rows[4 * half + bit], where_set);
            }
            *tables++ = table;
        }
    }
}

/* Some columns of a tile, and their sums for the first of some octets. */
struct strip {
    const bytes16 *slices;
    int groups;
    int group_vectors;
    bytes16 *sums;
    int octet_vectors;
};

/* Adds the first vectors of each group, for one or two octets. Two share the work of splitting slices into nibbles. */
SIMD_INLINE void simd_strip(struct strip strip, int vectors, int octets, const bytes16 *tables) {
    bytes16 acc[2 * STRIP_VECTORS] = {0};
    for (int group = 0; group < strip.groups; group++, tables += 2, strip.slices += strip.group_vectors) {
        SIMD_UNROLL for (int v = 0; v < vectors; v++) {
            if (v * SIMD_BYTES % LINE_BYTES == 0) {
                __builtin_prefetch((const void *)((uintptr_t)(strip.slices + v) + SIMD_AHEAD_BYTES));
            }
            bytes16 lower = strip.slices[v] & 0x0f, upper = strip.slices[v] >> 4;
            SIMD_UNROLL for (int octet = 0; octet < octets; octet++) {
                const bytes16 *own = tables + octet * OCTET_TABLES;
                acc[octet * vectors + v] ^= LOOK_UP(own[0], lower) ^ LOOK_UP(own[1], upper);
            }
        }
    }
    SIMD_UNROLL for (int octet = 0; octet < octets; octet++) {
        SIMD_UNROLL for (int v = 0; v < vectors; v++) {
            strip.sums[octet * strip.octet_vectors + v] ^= acc[octet * vectors + v];
        }
    }
}

SIMD_INLINE void simd_tile(const struct tile *tile, const struct batch *batch) {
    bytes16 *tables = (bytes16 *)batch->tables;
    for (int octet = 0; octet < batch->octets; octet++) {
        for (int first = 0; first < tile->groups; first += SIMD_BYTES) {
            simd_tables(batch->bits + octet * OCTET * batch->stride + first, batch->stride, batch->keys - octet * OCTET,
                        tables + octet * OCTET_TABLES + 2 * first);
        }
    }
    const int row_vectors = tile->row_bytes * GROUP_ROWS / SIMD_BYTES;
    for (int column = 0; column < row_vectors; column += 2 * STRIP_VECTORS) {
        const int width = row_vectors - column == STRIP_VECTORS ? STRIP_VECTORS : 2 * STRIP_VECTORS;
        const struct strip block = {(const bytes16 *)tile->slices + column * tile->groups, tile->groups, width,
                                    (bytes16 *)batch->sums + column, row_vectors};
        const int odd = batch->octets % 2;
        if (odd && width == STRIP_VECTORS) {
            simd_strip(block, STRIP_VECTORS, 1, tables);
        } else if (odd) {
            simd_strip(block, 2 * STRIP_VECTORS, 1, tables);
        }
        for (int octet = odd; octet < batch->octets; octet += 2) {
            for (int first = 0; first < width; first += STRIP_VECTORS) {
                struct strip strip = block;
                strip.slices += first;
                strip.sums += octet * row_vectors + first;
                simd_strip(strip, STRIP_VECTORS, 2, tables + octet * OCTET_TABLES);
            }
        }
    }
}

static SIMD_TARGET void simd_scan(const struct tile *tile, const struct batch *batch) {
    simd_tile(tile, batch);
}

#ifdef __aarch64__
/* With this target the compiler joins each two XORs into an EOR3. */
static EOR3_TARGET void simd_scan_with_eor3(const struct tile *tile, const struct batch *batch) {
    simd_tile(tile, batch);
}
#endif

static SIMD_TARGET void simd_add(const uint8_t *sums, int row_bytes, int keys, uint64_t *rows) {
    for (int first = 0; first < keys; first += OCTET) {
        for (int column = 0; column < row_bytes; column += SIMD_BYTES) {
            bytes16 v[OCTET];
            for (int byte = 0; byte < SIMD_BYTES; byte++) {
                SIMD_UNROLL for (int bit = 0; bit < OCTET; bit++) {
                    v[bit][byte] = *sums++;
                }
            }
            simd_transpose(v);
            for (int key = first; key < keys && key < first + OCTET; key++) {
                *(bytes16 *)((uint8_t *)rows + (int64_t)key * row_bytes + column) ^= v[key - first];
            }
        }
    }
}
