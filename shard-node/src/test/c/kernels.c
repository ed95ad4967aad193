/*
 * Runs the native engine and the key expander without a JVM, for Arm64Test.
 *
 *   kernels PLAN ROW_BYTES ROWS KEYS HEIGHT
 *
 * Prints the plans that the processor can run, and the address of mark, to stderr. Then, for each SECRET_BYTES on stdin,
 * takes them as selection bits and as subtree keys, and writes the sums and the leaves. PLAN -1 is the first one.
 */
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define SECRET_BYTES 32768
#define ROOM (1 << 23)

int32_t morphogen_scan_plans(void);
void morphogen_scan(const void *, int64_t, int32_t, const void *, int64_t, int64_t, int32_t, void *, void *, int32_t);
void morphogen_add(const void *, int32_t, int32_t, void *, int32_t);
int32_t morphogen_aes_blocks(void);
void morphogen_expand(const void *, int32_t, int32_t, void *, int64_t, int32_t);

static _Alignas(64) uint8_t secret[SECRET_BYTES], tiles[ROOM], tables[ROOM], sums[ROOM], out[ROOM];

static __attribute__((noinline)) void mark(void) {
    __asm__ volatile("nop");
}

int main(int count, char **arguments) {
    if (count != 6 || morphogen_aes_blocks() == 0) {
        return 2;
    }
    const int plans = morphogen_scan_plans(), asked = atoi(arguments[1]), plan = asked < 0 ? __builtin_ctz(plans) : asked;
    const int row_bytes = atoi(arguments[2]), rows = atoi(arguments[3]), keys = atoi(arguments[4]);
    const int height = atoi(arguments[5]), out_bytes = keys * (row_bytes + (16 << height));
    fprintf(stderr, "%d %016lx\n", plans, (unsigned long)mark);
    for (int i = 0; i < rows * row_bytes / 8; i++) {
        ((uint64_t *)tiles)[i] = (i + 1) * 0x9e3779b97f4a7c15u;
    }
    while (mark(), read(0, secret, SECRET_BYTES) == SECRET_BYTES) {
        morphogen_scan(tiles, rows * row_bytes, row_bytes, secret, 0, rows / 8, keys, tables, sums, plan);
        morphogen_add(sums, row_bytes, keys, out, plan);
        morphogen_expand(secret, keys, height, out + keys * row_bytes, 16 << height, 1);
        if (write(1, out, out_bytes) != out_bytes) {
            return 1;
        }
    }
    return 0;
}
