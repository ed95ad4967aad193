/*
 * Expands DPF keys to selection bits with the processor's AES instructions; SubtreeKey.java describes a key's data.
 *
 * A tree node is a block of 16 bytes: its seed, with the control bit as the lowest bit. A pair is a vector of two
 * blocks.
 *
 * Time and memory accesses depend on sizes alone. The functions carry their own target attributes, so that any
 * processor can load this library.
 */
#include <stdint.h>

#define EXPORT __attribute__((visibility("default")))
#define BLOCK_BYTES 16
#define AES_ROUNDS 10
#define KEY_BYTES(height) ((int64_t)(2 + 2 * (height) + 1) * BLOCK_BYTES)
#define UNROLL _Pragma("GCC unroll 9")
#define AES_KEY static const __attribute__((unused)) uint8_t

AES_KEY LEFT[] = {0xfd, 0xa2, 0xb6, 0xa5, 0xd0, 0x08, 0x5f, 0x93, 0xe5, 0x3d, 0xa0, 0xf6, 0xcc, 0x37, 0xe0, 0x5b};
AES_KEY RIGHT[] = {0x0b, 0x4d, 0x6f, 0xf6, 0xe0, 0x1f, 0xea, 0xe2, 0x6c, 0x02, 0xbb, 0xde, 0xae, 0xb6, 0x94, 0xef};
AES_KEY VALUE[] = {0x98, 0x1c, 0x1d, 0xb2, 0x01, 0x11, 0xa3, 0x46, 0xe3, 0x23, 0x54, 0x8c, 0x58, 0xd1, 0xa5, 0x05};

#if defined(__x86_64__) && (defined(__clang__) || (defined(__GNUC__) && __GNUC__ >= 8))
#include <cpuid.h>
#include <immintrin.h>

/* With so many in work, the processor need not wait for the result of an AES instruction. */
#define PAIRS_AT_ONCE 4
#define NARROW "avx2,aes"
#define WIDE "avx2,aes,vaes"
#define INLINE(FEATURES) static inline __attribute__((always_inline, target(FEATURES)))

typedef __m256i pair;

INLINE(WIDE) void wide_encrypt(pair *blocks, int count, const pair *round_keys) {
    UNROLL for (int i = 0; i < count; i++) {
        blocks[i] = _mm256_xor_si256(blocks[i], round_keys[0]);
    }
    UNROLL for (int round = 1; round < AES_ROUNDS; round++) {
        UNROLL for (int i = 0; i < count; i++) {
            blocks[i] = _mm256_aesenc_epi128(blocks[i], round_keys[round]);
        }
    }
    UNROLL for (int i = 0; i < count; i++) {
        blocks[i] = _mm256_aesenclast_epi128(blocks[i], round_keys[AES_ROUNDS]);
    }
}

/* Encrypts the blocks of each pair one by one. */
INLINE(NARROW) void narrow_encrypt(pair *blocks, int count, const pair *round_keys) {
    const __m128i *keys = (const __m128i *)round_keys;
    __m128i each[2 * PAIRS_AT_ONCE];
    UNROLL for (int i = 0; i < count; i++) {
        each[2 * i] = _mm_xor_si128(_mm256_castsi256_si128(blocks[i]), keys[0]);
        each[2 * i + 1] = _mm_xor_si128(_mm256_extracti128_si256(blocks[i], 1), keys[1]);
    }
    UNROLL for (int round = 1; round < AES_ROUNDS; round++) {
        UNROLL for (int i = 0; i < 2 * count; i++) {
            each[i] = _mm_aesenc_si128(each[i], keys[2 * round + i % 2]);
        }
    }
    UNROLL for (int i = 0; i < 2 * count; i++) {
        each[i] = _mm_aesenclast_si128(each[i], keys[2 * AES_ROUNDS + i % 2]);
    }
    UNROLL for (int i = 0; i < count; i++) {
        blocks[i] = _mm256_set_m128i(each[2 * i + 1], each[2 * i]);
    }
}

#define FEATURES WIDE
#define NAMED(name) wide_##name
#include "subtree.h"
#undef FEATURES
#undef NAMED
#define FEATURES NARROW
#define NAMED(name) narrow_##name
#include "subtree.h"
#include "subtree512.h"

/* Returns the most blocks that an AES instruction encrypts on this processor: 1, 2 or 4; 0 if keys cannot be expanded. */
EXPORT int32_t morphogen_aes_blocks(void) {
    __builtin_cpu_init();
    if (!__builtin_cpu_supports("avx2") || !__builtin_cpu_supports("aes")) {
        return 0;
    }
    unsigned a, b, c, d; /* GCC 8 has no name for the feature VAES. */
    if (!__get_cpuid_count(7, 0, &a, &b, &c, &d) || !(c >> 9 & 1)) {
        return 1;
    }
    return __builtin_cpu_supports("avx512f") ? 4 : 2;
}

/* Computes the round keys of two AES-128 keys, one for each block of a pair. */
static __attribute__((target(NARROW))) void make_round_keys(const uint8_t *first, const uint8_t *second, pair *keys) {
    __m128i a = _mm_loadu_si128((const __m128i *)first);
    __m128i b = _mm_loadu_si128((const __m128i *)second);
    keys[0] = _mm256_set_m128i(b, a);
#define NEXT(key, constant)                                                                                            \
    {                                                                                                                  \
        __m128i word = _mm_shuffle_epi32(_mm_aeskeygenassist_si128(key, constant), 0xff);                              \
        key = _mm_xor_si128(key, _mm_slli_si128(key, 4));                                                              \
        key = _mm_xor_si128(key, _mm_slli_si128(key, 8));                                                              \
        key = _mm_xor_si128(key, word);                                                                                \
    }
#define ROUND(number, constant) NEXT(a, constant) NEXT(b, constant) keys[number] = _mm256_set_m128i(b, a);
    ROUND(1, 0x01) ROUND(2, 0x02) ROUND(3, 0x04) ROUND(4, 0x08) ROUND(5, 0x10)
    ROUND(6, 0x20) ROUND(7, 0x40) ROUND(8, 0x80) ROUND(9, 0x1b) ROUND(10, 0x36)
}

/*
 * Writes the 2^height leaves below one node of each key, those of key k at out + k * stride. keys: the subtree keys,
 * one after another. aes_blocks: 1, 2 or 4, at most morphogen_aes_blocks().
 */
EXPORT __attribute__((target(NARROW))) void morphogen_expand(const uint8_t *keys, int32_t count, int32_t height,
                                                             uint8_t *out, int64_t stride, int32_t aes_blocks) {
    pair child_keys[AES_ROUNDS + 1], value_keys[AES_ROUNDS + 1];
    make_round_keys(LEFT, RIGHT, child_keys);
    make_round_keys(VALUE, VALUE, value_keys);
    __auto_type subtree = aes_blocks == 4 ? avx512_subtree : aes_blocks == 2 ? wide_subtree : narrow_subtree;
    for (int32_t key = 0; key < count; key++) {
        subtree((const pair *)(keys + key * KEY_BYTES(height)), height, child_keys, value_keys, out + key * stride);
    }
}

#elif defined(__aarch64__)
#include "arm64.h"
#include "subtree_arm64.h"

EXPORT int32_t morphogen_aes_blocks(void) {
    return HAS_AES;
}

EXPORT AES_TARGET void morphogen_expand(const uint8_t *keys, int32_t count, int32_t height, uint8_t *out,
                                        int64_t stride, __attribute__((unused)) int32_t aes_blocks) {
    struct round_keys left = make_round_keys(LEFT), right = make_round_keys(RIGHT), value = make_round_keys(VALUE);
    for (int32_t key = 0; key < count; key++) {
        subtree(keys + key * KEY_BYTES(height), height, left, right, value, out + key * stride);
    }
}

#else

EXPORT int32_t morphogen_aes_blocks(void) {
    return 0;
}

#endif
