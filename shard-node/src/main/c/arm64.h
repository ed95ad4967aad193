/*
 * The optional instructions of ARM64: how a function asks for them, and whether this processor has them. Apple's
 * compilers assume both, since all its processors have them.
 */
#include <arm_neon.h>

#ifdef __linux__
#include <sys/auxv.h>
#define HAS_FEATURE(capability) ((getauxval(AT_HWCAP) & (capability)) != 0)
#else
#define HAS_FEATURE(capability) 0
#endif

#if defined(__ARM_FEATURE_AES) || defined(__ARM_FEATURE_CRYPTO)
#define AES_TARGET
#define HAS_AES 1
#else
#define AES_TARGET __attribute__((target("+crypto")))
#define HAS_AES HAS_FEATURE(HWCAP_AES)
#endif

#ifdef __ARM_FEATURE_SHA3
#define EOR3_TARGET
#define HAS_EOR3 1
#else
/* EOR3 needs ARMv8.2, but naming that would drop what a compiler for a newer baseline assumes in inlined functions. */
#ifdef __ARM_FEATURE_ATOMICS
#define EOR3_TARGET __attribute__((target("+sha3")))
#else
#define EOR3_TARGET __attribute__((target("arch=armv8.2-a+crypto+sha3")))
#endif
#define HAS_EOR3 HAS_FEATURE(HWCAP_SHA3)
#endif
