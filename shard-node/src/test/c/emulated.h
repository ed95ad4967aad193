/*
 * The AVX-512 and GFNI instructions that scan.c uses, in plain C, so that its tests run on any processor. Where an
 * instruction would fault, so does this.
 */
#include <stdint.h>
#include <string.h>

#define GFNI_TARGET
#define EMULATED static inline __attribute__((always_inline, unused))

#define __builtin_cpu_init() ((void)0)
#define __builtin_cpu_supports(feature) 1

#define _MM_HINT_T0 3
#define _MM_HINT_T1 2
#define _mm_prefetch(address, hint) __builtin_prefetch(address, 0, hint)

typedef struct {
    uint64_t words[8];
} __m512i;
typedef uint8_t __mmask8;

EMULATED __m512i _mm512_loadu_si512(const void *from) {
    __m512i v;
    memcpy(&v, from, sizeof v);
    return v;
}

EMULATED __m512i _mm512_load_si512(const void *from) {
    if ((uintptr_t)from % sizeof(__m512i) != 0) {
        __builtin_trap();
    }
    return _mm512_loadu_si512(from);
}

EMULATED __m512i _mm512_maskz_loadu_epi64(__mmask8 mask, const void *from) {
    __m512i v = {{0}};
    for (int i = 0; i < 8; i++) {
        if (mask >> i & 1) {
            memcpy(&v.words[i], (const uint8_t *)from + i * 8, 8);
        }
    }
    return v;
}

EMULATED void _mm512_storeu_si512(void *to, __m512i v) {
    memcpy(to, &v, sizeof v);
}

EMULATED __m512i _mm512_set1_epi64(int64_t word) {
    __m512i v;
    for (int i = 0; i < 8; i++) {
        v.words[i] = (uint64_t)word;
    }
    return v;
}

EMULATED __m512i _mm512_set1_epi8(char byte) {
    return _mm512_set1_epi64((int64_t)(0x0101010101010101ULL * (uint8_t)byte));
}

EMULATED __m512i _mm512_unpacklo_epi64(__m512i a, __m512i b) {
    return (__m512i){{a.words[0], b.words[0], a.words[2], b.words[2], a.words[4], b.words[4], a.words[6], b.words[6]}};
}

EMULATED __m512i _mm512_unpackhi_epi64(__m512i a, __m512i b) {
    return (__m512i){{a.words[1], b.words[1], a.words[3], b.words[3], a.words[5], b.words[5], a.words[7], b.words[7]}};
}

EMULATED __m512i _mm512_shuffle_i64x2(__m512i a, __m512i b, int pairs) {
    __m512i v;
    for (int i = 0; i < 4; i++) {
        const uint64_t *pair = (i < 2 ? a : b).words + (pairs >> 2 * i & 3) * 2;
        v.words[2 * i] = pair[0];
        v.words[2 * i + 1] = pair[1];
    }
    return v;
}

EMULATED __m512i _mm512_permutexvar_epi8(__m512i order, __m512i v) {
    uint8_t places[64], from[64], to[64];
    memcpy(places, &order, 64);
    memcpy(from, &v, 64);
    for (int i = 0; i < 64; i++) {
        to[i] = from[places[i] & 63];
    }
    return _mm512_loadu_si512(to);
}

EMULATED __m512i _mm512_xor_si512(__m512i a, __m512i b) {
    for (int i = 0; i < 8; i++) {
        a.words[i] ^= b.words[i];
    }
    return a;
}

/* Computes a ^ b ^ c or a ^ (b & c), the only uses of this instruction in scan.c. */
EMULATED __m512i _mm512_ternarylogic_epi64(__m512i a, __m512i b, __m512i c, int function) {
    if (function != 0x96 && function != 0x78) {
        __builtin_trap();
    }
    for (int i = 0; i < 8; i++) {
        a.words[i] ^= function == 0x96 ? b.words[i] ^ c.words[i] : b.words[i] & c.words[i];
    }
    return a;
}

/* Multiplies every byte of v by the 8 x 8 bit matrix in the same word of m, whose byte 7 - i yields bit i. */
EMULATED __m512i _mm512_gf2p8affine_epi64_epi8(__m512i v, __m512i m, int constant) {
    const uint64_t ones = 0x0101010101010101ULL;
    __m512i product = _mm512_set1_epi64((int64_t)(ones * (uint8_t)constant));
    for (int i = 0; i < 8; i++) {
        for (int word = 0; word < 8; word++) {
            uint64_t bits = v.words[word] & (m.words[word] >> 8 * (7 - i) & 0xff) * ones;
            bits ^= bits >> 4;
            bits ^= bits >> 2;
            bits ^= bits >> 1;
            product.words[word] ^= (bits & ones) << i;
        }
    }
    return product;
}
