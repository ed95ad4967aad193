/*
 * Expands the subtree below one node with AVX-512; see expand.c. A quad is a vector of four blocks.
 *
 * The nodes of a level lie side by side at the end of the output, so that whole quads are loaded and stored. A level
 * is written from its first node on, and so overwrites only those parents that it has read.
 */
#define AVX512 "avx2,aes,vaes,avx512f"
#define QUAD_BYTES 64
/* Eight quads at once were slower on AMD Zen 4. */
#define QUADS_AT_ONCE 4
/* Lower subtrees have fewer leaves than a quad has blocks. */
#define LEAST_QUAD_HEIGHT 2

typedef __m512i quad;

INLINE(AVX512) quad block_four_times(const void *block) { return _mm512_broadcast_i32x4(_mm_loadu_si128(block)); }
INLINE(AVX512) quad pair_twice(const pair *blocks) { return _mm512_broadcast_i64x4(_mm256_loadu_si256(blocks)); }

INLINE(AVX512) quad each_block_twice(const void *blocks) {
    return _mm512_permutexvar_epi64((quad){0, 1, 0, 1, 2, 3, 2, 3}, _mm512_castsi256_si512(_mm256_loadu_si256(blocks)));
}

/* Replaces quads of nodes by AES(sigma(seed)) ^ sigma(seed), corrected where the control bit is set. */
INLINE(AVX512) void hash_quads(quad *nodes, int count, const quad *round_keys, quad correction) {
    const quad seed_in_upper_word = {0, ~1LL, 0, ~1LL, 0, ~1LL, 0, ~1LL};
    quad added[QUADS_AT_ONCE];
    UNROLL for (int i = 0; i < count; i++) {
        quad lower = _mm512_unpacklo_epi64(nodes[i], nodes[i]);
        quad sigma = _mm512_unpackhi_epi64(nodes[i], nodes[i]) ^ (lower & seed_in_upper_word);
        added[i] = sigma ^ (correction & -(lower & 1));
        nodes[i] = sigma ^ round_keys[0];
    }
    UNROLL for (int round = 1; round < AES_ROUNDS; round++) {
        UNROLL for (int i = 0; i < count; i++) {
            nodes[i] = _mm512_aesenc_epi128(nodes[i], round_keys[round]);
        }
    }
    UNROLL for (int i = 0; i < count; i++) {
        nodes[i] = _mm512_aesenclast_epi128(nodes[i], round_keys[AES_ROUNDS]) ^ added[i];
    }
}

/* Writes so many quads. Each node that is read yields fan_out blocks: two children, or one leaf. */
INLINE(AVX512) void write_quads(const uint8_t *from, uint8_t *to, int count, int fan_out, const quad *round_keys,
                                quad correction) {
    quad nodes[QUADS_AT_ONCE];
    UNROLL for (int i = 0; i < count; i++) {
        const uint8_t *at = from + i * QUAD_BYTES / fan_out;
        nodes[i] = fan_out == 2 ? each_block_twice(at) : _mm512_loadu_si512(at);
    }
    hash_quads(nodes, count, round_keys, correction);
    UNROLL for (int i = 0; i < count; i++) {
        _mm512_storeu_si512(to + i * QUAD_BYTES, nodes[i]);
    }
}

/* Replaces the nodes that lie before end by so many bytes of their children or leaves. */
INLINE(AVX512) void write_level(uint8_t *end, int64_t bytes, int fan_out, const quad *round_keys, quad correction) {
    for (; bytes >= QUADS_AT_ONCE * QUAD_BYTES; bytes -= QUADS_AT_ONCE * QUAD_BYTES) {
        write_quads(end - bytes / fan_out, end - bytes, QUADS_AT_ONCE, fan_out, round_keys, correction);
    }
    for (; bytes > 0; bytes -= QUAD_BYTES) {
        write_quads(end - bytes / fan_out, end - bytes, 1, fan_out, round_keys, correction);
    }
}

INLINE(AVX512) void widen_round_keys(const pair *pairs, quad *quads) {
    _Pragma("GCC unroll 11") for (int round = 0; round <= AES_ROUNDS; round++) {
        quads[round] = pair_twice(pairs + round);
    }
}

/* Writes the 2^height leaves below the node of a subtree key. */
static __attribute__((target(AVX512))) void avx512_subtree(const pair *key, int height, const pair *child_keys,
                                                           const pair *value_keys, uint8_t *out) {
    if (height < LEAST_QUAD_HEIGHT) {
        wide_subtree(key, height, child_keys, value_keys, out);
        return;
    }
    const pair *corrections = key + 1;
    const int64_t leaf_bytes = (int64_t)BLOCK_BYTES << height;
    uint8_t *end = out + leaf_bytes;
    quad round_keys[AES_ROUNDS + 1];
    _mm256_storeu_si256((pair *)end - 1, wide_hash_root(key, child_keys, _mm256_loadu_si256(corrections)));
    widen_round_keys(child_keys, round_keys);
    for (int level = 1; level < height; level++) {
        write_level(end, (int64_t)BLOCK_BYTES << (level + 1), 2, round_keys, pair_twice(corrections + level));
    }
    widen_round_keys(value_keys, round_keys);
    write_level(end, leaf_bytes, 1, round_keys, block_four_times(corrections + height));
}
