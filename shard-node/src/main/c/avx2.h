/*
 * Scans with AVX2; see scan.c. A nibble has 16 values, so one instruction can look up 32 nibbles in a table of 16
 * bytes. Each octet of keys has two tables for a group, for the lower and for the upper four rows: entry n holds, for
 * each of the eight keys, the XOR of the selected ones of the bits of n.
 */
#define AVX2_TARGET __attribute__((target("avx2")))
#define AVX2_INLINE static inline __attribute__((always_inline)) AVX2_TARGET
#define UNROLL _Pragma("GCC unroll 16")
#define ROLLED _Pragma("GCC unroll 1")
/* Without this barrier, compilers put off XORs and keep more results than there are registers for. */
#define IN_REGISTER(vector) __asm__ volatile("" : "+x"(vector))

#define VECTOR_BYTES 32
#define WHOLE_VECTORS 8
#define HALF_VECTORS 4
/* A run is so many groups; every tile has whole runs. */
#define RUN_GROUPS 16
/* Rows are prefetched so far ahead: near for one octet, far for several. */
#define NEAR_BYTES 2048
#define FAR_BYTES 4096

AVX2_INLINE __m256i in_both_halves(const void *bytes) { return _mm256_broadcastsi128_si256(_mm_loadu_si128(bytes)); }
AVX2_INLINE __m256i lower_nibbles(__m256i bytes) { return bytes & _mm256_set1_epi8(0x0f); }
AVX2_INLINE __m256i upper_nibbles(__m256i bytes) { return lower_nibbles(_mm256_srli_epi16(bytes, 4)); }
AVX2_INLINE void xor_into(void *at, __m256i bits) { _mm256_storeu_si256(at, _mm256_loadu_si256(at) ^ bits); }

/* Swaps the bits of second that the mask has in each byte with the bits of first that stand higher by shift. */
AVX2_INLINE void swap_bits(__m256i *first, __m256i *second, int shift, char mask) {
    __m256i differences = (_mm256_srli_epi64(*first, shift) ^ *second) & _mm256_set1_epi8(mask);
    *first ^= _mm256_slli_epi64(differences, shift);
    *second ^= differences;
}

/* Transposes the nibbles of four vectors: bit j of a nibble of vector i goes to bit i of that nibble of vector j. */
AVX2_INLINE void transpose_nibbles(__m256i v[4]) {
    swap_bits(&v[0], &v[2], 2, 0x33);
    swap_bits(&v[1], &v[3], 2, 0x33);
    swap_bits(&v[0], &v[1], 1, 0x55);
    swap_bits(&v[2], &v[3], 1, 0x55);
}

/* Makes four bytes of each byte a of one and b of other: 0, a, b, a ^ b. */
AVX2_INLINE void combine(__m256i one, __m256i other, __m256i fours[4]) {
    const __m256i zero = _mm256_setzero_si256();
    __m256i without[] = {_mm256_unpacklo_epi8(zero, one), _mm256_unpackhi_epi8(zero, one)};
    __m256i with[] = {_mm256_unpacklo_epi8(other, one ^ other), _mm256_unpackhi_epi8(other, one ^ other)};
    UNROLL for (int i = 0; i < 2; i++) {
        fours[2 * i] = _mm256_unpacklo_epi16(without[i], with[i]);
        fours[2 * i + 1] = _mm256_unpackhi_epi16(without[i], with[i]);
    }
}

/* Makes the tables of an octet for a run of groups. The lower half of each vector is for the lower four rows. */
AVX2_INLINE void make_tables(const uint8_t *bits, int64_t stride, int keys, __m256i *tables) {
    __m256i rows[4], first[4], second[4];
    UNROLL for (int key = 0; key < 4; key++) {
        __m256i one = key < keys ? in_both_halves(bits + key * stride) : _mm256_setzero_si256();
        __m256i other = key + 4 < keys ? in_both_halves(bits + (key + 4) * stride) : _mm256_setzero_si256();
        swap_bits(&one, &other, 4, 0x0f);
        rows[key] = _mm256_blend_epi32(one, other, 0xf0);
    }
    transpose_nibbles(rows);
    combine(rows[0], rows[1], first);
    combine(rows[2], rows[3], second);
    UNROLL for (int i = 0; i < 4; i++) {
        __m256i start = _mm256_set1_epi8((char)(4 * i));
        __m256i in_turns = start | _mm256_set1_epi32(0x03020100);
        __m256i in_fours = start | _mm256_setr_epi32(0, 0x01010101, 0x02020202, 0x03030303,
                                                     0, 0x01010101, 0x02020202, 0x03030303);
        UNROLL for (int j = 0; j < 4; j++) {
            _mm256_storeu_si256(tables + 4 * j + i,
                                _mm256_shuffle_epi8(first[j], in_turns) ^ _mm256_shuffle_epi8(second[j], in_fours));
        }
    }
}

/* One column block of a tile, and the sums of its columns: those of the first octet, of the second, and so on. */
struct block {
    const __m256i *slices;
    int groups;
    int vectors; /* of one group */
    uint8_t *sums;
};

/* Adds a block for a single key, which needs no tables: the bits of the eight rows are XORed only at the end. */
AVX2_INLINE void add_for_key(struct block block, int streams, const uint8_t *bits) {
    __m256i acc[WHOLE_VECTORS] = {0};
    const int length = block.groups / streams;
    for (int step = 0; step < length; step++) {
        UNROLL for (int stream = 0; stream < streams; stream++) {
            int group = stream * length + step;
            __m256i selected = _mm256_set1_epi8((char)bits[group]);
            UNROLL for (int v = 0; v < block.vectors; v++) {
                acc[v] ^= block.slices[group * block.vectors + v] & selected;
                IN_REGISTER(acc[v]);
            }
        }
    }
    UNROLL for (int v = 0; v < block.vectors; v++) {
        UNROLL for (int shift = 4; shift > 0; shift /= 2) {
            acc[v] ^= _mm256_srli_epi64(acc[v], shift);
        }
        xor_into(block.sums + v * VECTOR_BYTES, acc[v] & _mm256_set1_epi8(1));
    }
}

/* Adds one group for an octet. Leaves the group's lower nibbles in nibbles, and behind them the upper ones. */
AVX2_INLINE void add_slices(const __m256i *slices, int vectors, const __m256i *tables, __m256i *acc, __m256i *nibbles) {
    __m256i lower = in_both_halves(tables), upper = in_both_halves((const __m128i *)tables + 1);
    UNROLL for (int v = 0; v < vectors; v++) {
        __m256i both = slices[v];
        IN_REGISTER(both);
        nibbles[v] = lower_nibbles(both);
        nibbles[vectors + v] = upper_nibbles(both);
        acc[v] ^= _mm256_shuffle_epi8(lower, nibbles[v]) ^ _mm256_shuffle_epi8(upper, nibbles[vectors + v]);
        IN_REGISTER(acc[v]);
    }
}

/* Adds one group for an octet, from the nibbles that add_slices has left. */
AVX2_INLINE void add_nibbles(const __m256i *nibbles, int vectors, const __m256i *tables, __m256i *acc) {
    UNROLL for (int half = 0; half < 2; half++) {
        __m256i table = in_both_halves((const __m128i *)tables + half);
        UNROLL for (int v = 0; v < vectors; v++) {
            acc[v] ^= _mm256_shuffle_epi8(table, nibbles[half * vectors + v]);
            IN_REGISTER(acc[v]);
        }
    }
}

AVX2_INLINE void load_sums(struct block block, int octet, __m256i *acc) {
    UNROLL for (int v = 0; v < block.vectors; v++) {
        acc[v] = _mm256_loadu_si256((const __m256i *)block.sums + octet * block.vectors + v);
    }
}

AVX2_INLINE void store_sums(struct block block, int octet, const __m256i *acc) {
    UNROLL for (int v = 0; v < block.vectors; v++) {
        _mm256_storeu_si256((__m256i *)block.sums + octet * block.vectors + v, acc[v]);
    }
}

/* Prefetching never faults, so the lines may lie behind the last row. */
AVX2_INLINE void prefetch(uintptr_t from, int lines) {
    UNROLL for (int line = 0; line < lines; line++) {
        _mm_prefetch((const char *)(from + line * LINE_BYTES), _MM_HINT_T1);
    }
}

AVX2_INLINE void add_for_octet(struct block block, int streams, const __m256i *tables) {
    __m256i acc[WHOLE_VECTORS], unused[2 * WHOLE_VECTORS];
    const int length = block.groups / streams;
    load_sums(block, 0, acc);
    for (int step = 0; step < length; step++) {
        UNROLL for (int stream = 0; stream < streams; stream++) {
            int group = stream * length + step;
            const __m256i *slices = block.slices + group * block.vectors;
            prefetch((uintptr_t)slices + NEAR_BYTES, streams == 1 ? block.vectors * VECTOR_BYTES / LINE_BYTES : 0);
            add_slices(slices, block.vectors, tables + group, acc, unused);
        }
    }
    store_sums(block, 0, acc);
}

/*
 * Adds a block for several octets, run by run. Arithmetic is the limit here, so slices are split into nibbles only for
 * the first octet; the others find these in the first-level cache. Each octet prefetches its share of the next run, at
 * most so many lines for each group.
 */
AVX2_INLINE void add_for_octets(struct block block, int octets, int lines, const __m256i *tables) {
    __m256i acc[WHOLE_VECTORS], nibbles[RUN_GROUPS][2 * WHOLE_VECTORS];
    const int share = (block.vectors * VECTOR_BYTES + octets - 1) / octets;
    for (int first = 0; first < block.groups; first += RUN_GROUPS) {
        const __m256i *slices = block.slices + first * block.vectors;
        uintptr_t ahead = (uintptr_t)slices + FAR_BYTES;
        load_sums(block, 0, acc);
        ROLLED for (int group = 0; group < RUN_GROUPS; group++, ahead += share) {
            prefetch(ahead, lines);
            add_slices(slices + group * block.vectors, block.vectors, tables++, acc, nibbles[group]);
        }
        store_sums(block, 0, acc);
        for (int octet = 1; octet < octets; octet++) {
            load_sums(block, octet, acc);
            ROLLED for (int group = 0; group < RUN_GROUPS; group++, ahead += share) {
                prefetch(ahead, lines);
                add_nibbles(nibbles[group], block.vectors, tables++, acc);
            }
            store_sums(block, octet, acc);
        }
    }
}

AVX2_INLINE void add_block(struct block block, int streams, const struct batch *batch) {
    const __m256i *tables = (const __m256i *)batch->tables;
    if (batch->keys == 1) {
        add_for_key(block, streams, batch->bits);
    } else if (batch->octets == 1) {
        add_for_octet(block, streams, tables);
    } else if (batch->octets * LINE_BYTES < block.vectors * VECTOR_BYTES) {
        /* With so few octets, each one's share of a group is more than a line. */
        add_for_octets(block, batch->octets, 2, tables);
    } else {
        add_for_octets(block, batch->octets, 1, tables);
    }
}

/* Scans a tile. With few keys, each block is read as so many streams side by side. */
AVX2_INLINE void avx2_tile(const struct tile *tile, const struct batch *batch, int streams) {
    for (int octet = 0; octet < batch->octets && batch->keys > 1; octet++) {
        for (int first = 0; first < tile->groups; first += RUN_GROUPS) {
            make_tables(batch->bits + octet * OCTET * batch->stride + first, batch->stride, batch->keys - octet * OCTET,
                        (__m256i *)batch->tables + first * batch->octets + octet * RUN_GROUPS);
        }
    }
    for (int64_t column = 0; column < tile->row_bytes; column += BLOCK_ROW_BYTES) {
        const __m256i *slices = (const __m256i *)(tile->slices + column * GROUP_ROWS * tile->groups);
        uint8_t *sums = batch->sums + column * OCTET * batch->octets;
        if (tile->row_bytes - column >= BLOCK_ROW_BYTES) {
            add_block((struct block){slices, tile->groups, WHOLE_VECTORS, sums}, streams, batch);
        } else {
            add_block((struct block){slices, tile->groups, HALF_VECTORS, sums}, streams, batch);
        }
    }
}

static AVX2_TARGET void avx2_one_stream(const struct tile *tile, const struct batch *batch) {
    avx2_tile(tile, batch, 1);
}

static AVX2_TARGET void avx2_four_streams(const struct tile *tile, const struct batch *batch) {
    avx2_tile(tile, batch, 4);
}

/* XORs 128 bytes of an octet's sums into 16 bytes of each key's row. The highest bits of the sums are the last key's. */
AVX2_INLINE void add_to_rows(const __m256i *sums, int keys, int64_t row_words, uint64_t *rows) {
    __m256i v[HALF_VECTORS];
    UNROLL for (int i = 0; i < HALF_VECTORS; i++) {
        v[i] = _mm256_loadu_si256(sums + i);
    }
    UNROLL for (int key = OCTET - 1; key >= 0; key--) {
        uint64_t bits[HALF_VECTORS];
        UNROLL for (int i = 0; i < HALF_VECTORS; i++) {
            bits[i] = (uint32_t)_mm256_movemask_epi8(v[i]);
            v[i] = _mm256_add_epi8(v[i], v[i]);
        }
        if (key < keys) {
            rows[key * row_words] ^= bits[0] | bits[1] << 32;
            rows[key * row_words + 1] ^= bits[2] | bits[3] << 32;
        }
    }
}

static AVX2_TARGET void avx2_add(const uint8_t *sums, int row_bytes, int keys, uint64_t *rows) {
    const int64_t row_words = row_bytes / 8;
    const int octets = (keys + OCTET - 1) / OCTET;
    for (int octet = 0; octet < octets; octet++, rows += OCTET * row_words) {
        for (int column = 0; column < row_bytes; column += BLOCK_ROW_BYTES) {
            int width = row_bytes - column < BLOCK_ROW_BYTES ? row_bytes - column : BLOCK_ROW_BYTES;
            const uint8_t *block = sums + ((int64_t)column * octets + octet * width) * OCTET;
            for (int at = 0; at < width; at += BLOCK_ROW_BYTES / 2) {
                add_to_rows((const __m256i *)(block + at * OCTET), keys - octet * OCTET, row_words,
                            rows + (column + at) / 8);
            }
        }
    }
}
