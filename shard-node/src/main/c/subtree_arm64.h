/* Expands the subtree below one node with the AES instructions of ARM64; see expand.c. */
#define AES_INLINE static inline __attribute__((always_inline)) AES_TARGET

typedef uint64x2_t node;

struct round_keys {
    uint8x16_t of[AES_ROUNDS + 1];
};

static AES_TARGET struct round_keys make_round_keys(const uint8_t *key) {
    static const uint8_t CONSTANTS[AES_ROUNDS] = {0x01, 0x02, 0x04, 0x08, 0x10, 0x20, 0x40, 0x80, 0x1b, 0x36};
    struct round_keys keys = {{vld1q_u8(key)}};
    for (int round = 0; round < AES_ROUNDS; round++) {
        uint32_t words[4];
        vst1q_u32(words, vreinterpretq_u32_u8(keys.of[round]));
        /* With four equal columns, ShiftRows changes nothing, and AESE is the S-box alone. */
        uint8x16_t boxed = vaeseq_u8(vreinterpretq_u8_u32(vdupq_n_u32(words[3])), vdupq_n_u8(0));
        uint32_t carry = vgetq_lane_u32(vreinterpretq_u32_u8(boxed), 0);
        carry = (carry >> 8 | carry << 24) ^ CONSTANTS[round];
        for (int i = 0; i < 4; i++) {
            carry = words[i] ^= carry;
        }
        keys.of[round + 1] = vreinterpretq_u8_u32(vld1q_u32(words));
    }
    return keys;
}

AES_INLINE node load(const uint8_t *blocks, int64_t index) {
    return vreinterpretq_u64_u8(vld1q_u8(blocks + index * BLOCK_BYTES));
}

AES_INLINE void store(uint8_t *blocks, int64_t index, node value) {
    vst1q_u8(blocks + index * BLOCK_BYTES, vreinterpretq_u8_u64(value));
}

/* Returns AES(sigma(seed)) ^ sigma(seed), corrected if the lower half of control is 1. */
AES_INLINE node hash(node seed, node control, const struct round_keys *keys, node correction) {
    const node zero = vdupq_n_u64(0);
    node sigma = vdupq_laneq_u64(seed, 1) ^ vextq_u64(zero, seed, 1);
    uint8x16_t state = vreinterpretq_u8_u64(sigma);
    UNROLL for (int round = 0; round < AES_ROUNDS - 1; round++) {
        state = vaesmcq_u8(vaeseq_u8(state, keys->of[round]));
    }
    state = vaeseq_u8(state, keys->of[AES_ROUNDS - 1]) ^ keys->of[AES_ROUNDS];
    return vreinterpretq_u64_u8(state) ^ sigma ^ (correction & (zero - vdupq_laneq_u64(control, 0)));
}

/*
 * Writes the 2^height leaves below the node of a subtree key. Each level replaces the one above from its end, and the
 * processor overlaps the nodes' instructions by itself.
 */
static AES_TARGET void subtree(const uint8_t *key, int height, struct round_keys left, struct round_keys right,
                               struct round_keys value, uint8_t *out) {
    const node control_bit = {1, 0};
    const node value_correction = load(key, 2 + 2 * height);
    if (height == 0) {
        store(out, 0, hash(load(key, 0), load(key, 1), &value, value_correction));
        return;
    }
    store(out, 0, hash(load(key, 0), load(key, 1), &left, load(key, 2)));
    store(out, 1, hash(load(key, 0), load(key, 1), &right, load(key, 3)));
    for (int level = 1; level < height; level++) {
        const node left_correction = load(key, 2 + 2 * level), right_correction = load(key, 3 + 2 * level);
        for (int64_t index = ((int64_t)1 << level) - 1; index >= 0; index--) {
            node parent = load(out, index), control = parent & control_bit;
            store(out, 2 * index, hash(parent ^ control, control, &left, left_correction));
            store(out, 2 * index + 1, hash(parent ^ control, control, &right, right_correction));
        }
    }
    for (int64_t index = 0; index < (int64_t)1 << height; index++) {
        node leaf = load(out, index), control = leaf & control_bit;
        store(out, index, hash(leaf ^ control, control, &value, value_correction));
    }
}
