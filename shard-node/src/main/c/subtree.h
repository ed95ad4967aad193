/*
 * Expands the subtree below one node. expand.c includes this file once for narrow and once for wide AES instructions,
 * and defines FEATURES and NAMED for it.
 *
 * A node lies in the output where its first leaf will be, and its children replace it.
 */

/* Replaces pairs of seeds by AES(sigma(seed)) ^ sigma(seed), corrected where the mask is set. */
INLINE(FEATURES) void NAMED(hash)(pair *seeds, const pair *masks, int count, const pair *round_keys, pair correction) {
    pair sigma[PAIRS_AT_ONCE];
    UNROLL for (int i = 0; i < count; i++) {
        sigma[i] = _mm256_xor_si256(_mm256_shuffle_epi32(seeds[i], 0xee), _mm256_slli_si256(seeds[i], 8));
        seeds[i] = sigma[i];
    }
    NAMED(encrypt)(seeds, count, round_keys);
    UNROLL for (int i = 0; i < count; i++) {
        seeds[i] = _mm256_xor_si256(seeds[i], _mm256_xor_si256(sigma[i], _mm256_and_si256(correction, masks[i])));
    }
}

/* Splits pairs of nodes into seeds and masks, and hashes them. */
INLINE(FEATURES) void NAMED(hash_nodes)(pair *nodes, int count, const pair *round_keys, pair correction) {
    const pair control = _mm256_set_epi64x(0, 1, 0, 1);
    pair masks[PAIRS_AT_ONCE];
    UNROLL for (int i = 0; i < count; i++) {
        pair bits = _mm256_and_si256(nodes[i], control);
        masks[i] = _mm256_sub_epi64(_mm256_setzero_si256(), _mm256_shuffle_epi32(bits, 0x44));
        nodes[i] = _mm256_xor_si256(nodes[i], bits);
    }
    NAMED(hash)(nodes, masks, count, round_keys, correction);
}

INLINE(FEATURES) void NAMED(store_children)(uint8_t *at, int64_t stride, pair children) {
    _mm_storeu_si128((__m128i *)at, _mm256_castsi256_si128(children));
    _mm_storeu_si128((__m128i *)(at + stride / 2), _mm256_extracti128_si256(children, 1));
}

/* Replaces nodes that lie stride bytes apart by their children, which lie half as far apart. */
INLINE(FEATURES) void NAMED(children)(uint8_t *at, int64_t stride, int count, const pair *round_keys, pair correction) {
    pair nodes[PAIRS_AT_ONCE];
    UNROLL for (int i = 0; i < count; i++) {
        nodes[i] = _mm256_broadcastsi128_si256(_mm_loadu_si128((const __m128i *)(at + i * stride)));
    }
    NAMED(hash_nodes)(nodes, count, round_keys, correction);
    UNROLL for (int i = 0; i < count; i++) {
        NAMED(store_children)(at + i * stride, stride, nodes[i]);
    }
}

/* Replaces pairs of adjacent nodes by leaves. */
INLINE(FEATURES) void NAMED(leaves)(uint8_t *at, int count, const pair *round_keys, pair correction) {
    pair nodes[PAIRS_AT_ONCE];
    UNROLL for (int i = 0; i < count; i++) {
        nodes[i] = _mm256_loadu_si256((const pair *)at + i);
    }
    NAMED(hash_nodes)(nodes, count, round_keys, correction);
    UNROLL for (int i = 0; i < count; i++) {
        _mm256_storeu_si256((pair *)at + i, nodes[i]);
    }
}

/* Hashes the node of a subtree key, twice. It differs from the nodes below in that all bits of its seed are used. */
INLINE(FEATURES) pair NAMED(hash_root)(const pair *key, const pair *round_keys, pair correction) {
    pair root = _mm256_broadcastsi128_si256(_mm_loadu_si128((const __m128i *)key));
    pair control = _mm256_broadcastsi128_si256(_mm_loadu_si128((const __m128i *)key + 1));
    pair mask = _mm256_sub_epi64(_mm256_setzero_si256(), _mm256_shuffle_epi32(control, 0x44));
    NAMED(hash)(&root, &mask, 1, round_keys, correction);
    return root;
}

/* Writes the 2^height leaves below the node of a subtree key. */
static __attribute__((target(FEATURES))) void NAMED(subtree)(const pair *key, int height, const pair *child_keys,
                                                             const pair *value_keys, uint8_t *out) {
    const pair *corrections = key + 1;
    pair value_correction = _mm256_broadcastsi128_si256(_mm_loadu_si128((const __m128i *)(corrections + height)));
    if (height == 0) {
        _mm_storeu_si128((__m128i *)out, _mm256_castsi256_si128(NAMED(hash_root)(key, value_keys, value_correction)));
        return;
    }
    int64_t stride = (int64_t)BLOCK_BYTES << height;
    NAMED(store_children)(out, stride, NAMED(hash_root)(key, child_keys, _mm256_loadu_si256(corrections)));
    int64_t count = 2;
    for (int level = 1; level < height; level++, count *= 2) {
        stride /= 2;
        pair correction = _mm256_loadu_si256(corrections + level);
        int64_t node = 0;
        for (; node + PAIRS_AT_ONCE <= count; node += PAIRS_AT_ONCE) {
            NAMED(children)(out + node * stride, stride, PAIRS_AT_ONCE, child_keys, correction);
        }
        for (; node < count; node++) {
            NAMED(children)(out + node * stride, stride, 1, child_keys, correction);
        }
    }
    int64_t node = 0;
    for (; node + 2 * PAIRS_AT_ONCE <= count; node += 2 * PAIRS_AT_ONCE) {
        NAMED(leaves)(out + node * BLOCK_BYTES, PAIRS_AT_ONCE, value_keys, value_correction);
    }
    for (; node < count; node += 2) {
        NAMED(leaves)(out + node * BLOCK_BYTES, 1, value_keys, value_correction);
    }
}
