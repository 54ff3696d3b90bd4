#include "data/crc32c.h"

#if CRC32C_HAS_SSE42
#include <immintrin.h>
#endif

/* The remainder of each byte, by the reflected polynomial 0x82f63b78. */
static const uint32_t REMAINDERS[256] = {
    0x00000000, 0xf26b8303, 0xe13b70f7, 0x1350f3f4, 0xc79a971f, 0x35f1141c, 0x26a1e7e8,
    0xd4ca64eb, 0x8ad958cf, 0x78b2dbcc, 0x6be22838, 0x9989ab3b, 0x4d43cfd0, 0xbf284cd3,
    0xac78bf27, 0x5e133c24, 0x105ec76f, 0xe235446c, 0xf165b798, 0x030e349b, 0xd7c45070,
    0x25afd373, 0x36ff2087, 0xc494a384, 0x9a879fa0, 0x68ec1ca3, 0x7bbcef57, 0x89d76c54,
    0x5d1d08bf, 0xaf768bbc, 0xbc267848, 0x4e4dfb4b, 0x20bd8ede, 0xd2d60ddd, 0xc186fe29,
    0x33ed7d2a, 0xe72719c1, 0x154c9ac2, 0x061c6936, 0xf477ea35, 0xaa64d611, 0x580f5512,
    0x4b5fa6e6, 0xb93425e5, 0x6dfe410e, 0x9f95c20d, 0x8cc531f9, 0x7eaeb2fa, 0x30e349b1,
    0xc288cab2, 0xd1d83946, 0x23b3ba45, 0xf779deae, 0x05125dad, 0x1642ae59, 0xe4292d5a,
    0xba3a117e, 0x4851927d, 0x5b016189, 0xa96ae28a, 0x7da08661, 0x8fcb0562, 0x9c9bf696,
    0x6ef07595, 0x417b1dbc, 0xb3109ebf, 0xa0406d4b, 0x522bee48, 0x86e18aa3, 0x748a09a0,
    0x67dafa54, 0x95b17957, 0xcba24573, 0x39c9c670, 0x2a993584, 0xd8f2b687, 0x0c38d26c,
    0xfe53516f, 0xed03a29b, 0x1f682198, 0x5125dad3, 0xa34e59d0, 0xb01eaa24, 0x42752927,
    0x96bf4dcc, 0x64d4cecf, 0x77843d3b, 0x85efbe38, 0xdbfc821c, 0x2997011f, 0x3ac7f2eb,
    0xc8ac71e8, 0x1c661503, 0xee0d9600, 0xfd5d65f4, 0x0f36e6f7, 0x61c69362, 0x93ad1061,
    0x80fde395, 0x72966096, 0xa65c047d, 0x5437877e, 0x4767748a, 0xb50cf789, 0xeb1fcbad,
    0x197448ae, 0x0a24bb5a, 0xf84f3859, 0x2c855cb2, 0xdeeedfb1, 0xcdbe2c45, 0x3fd5af46,
    0x7198540d, 0x83f3d70e, 0x90a324fa, 0x62c8a7f9, 0xb602c312, 0x44694011, 0x5739b3e5,
    0xa55230e6, 0xfb410cc2, 0x092a8fc1, 0x1a7a7c35, 0xe811ff36, 0x3cdb9bdd, 0xceb018de,
    0xdde0eb2a, 0x2f8b6829, 0x82f63b78, 0x709db87b, 0x63cd4b8f, 0x91a6c88c, 0x456cac67,
    0xb7072f64, 0xa457dc90, 0x563c5f93, 0x082f63b7, 0xfa44e0b4, 0xe9141340, 0x1b7f9043,
    0xcfb5f4a8, 0x3dde77ab, 0x2e8e845f, 0xdce5075c, 0x92a8fc17, 0x60c37f14, 0x73938ce0,
    0x81f80fe3, 0x55326b08, 0xa759e80b, 0xb4091bff, 0x466298fc, 0x1871a4d8, 0xea1a27db,
    0xf94ad42f, 0x0b21572c, 0xdfeb33c7, 0x2d80b0c4, 0x3ed04330, 0xccbbc033, 0xa24bb5a6,
    0x502036a5, 0x4370c551, 0xb11b4652, 0x65d122b9, 0x97baa1ba, 0x84ea524e, 0x7681d14d,
    0x2892ed69, 0xdaf96e6a, 0xc9a99d9e, 0x3bc21e9d, 0xef087a76, 0x1d63f975, 0x0e330a81,
    0xfc588982, 0xb21572c9, 0x407ef1ca, 0x532e023e, 0xa145813d, 0x758fe5d6, 0x87e466d5,
    0x94b49521, 0x66df1622, 0x38cc2a06, 0xcaa7a905, 0xd9f75af1, 0x2b9cd9f2, 0xff56bd19,
    0x0d3d3e1a, 0x1e6dcdee, 0xec064eed, 0xc38d26c4, 0x31e6a5c7, 0x22b65633, 0xd0ddd530,
    0x0417b1db, 0xf67c32d8, 0xe52cc12c, 0x1747422f, 0x49547e0b, 0xbb3ffd08, 0xa86f0efc,
    0x5a048dff, 0x8ecee914, 0x7ca56a17, 0x6ff599e3, 0x9d9e1ae0, 0xd3d3e1ab, 0x21b862a8,
    0x32e8915c, 0xc083125f, 0x144976b4, 0xe622f5b7, 0xf5720643, 0x07198540, 0x590ab964,
    0xab613a67, 0xb831c993, 0x4a5a4a90, 0x9e902e7b, 0x6cfbad78, 0x7fab5e8c, 0x8dc0dd8f,
    0xe330a81a, 0x115b2b19, 0x020bd8ed, 0xf0605bee, 0x24aa3f05, 0xd6c1bc06, 0xc5914ff2,
    0x37faccf1, 0x69e9f0d5, 0x9b8273d6, 0x88d28022, 0x7ab90321, 0xae7367ca, 0x5c18e4c9,
    0x4f48173d, 0xbd23943e, 0xf36e6f75, 0x0105ec76, 0x12551f82, 0xe03e9c81, 0x34f4f86a,
    0xc69f7b69, 0xd5cf889d, 0x27a40b9e, 0x79b737ba, 0x8bdcb4b9, 0x988c474d, 0x6ae7c44e,
    0xbe2da0a5, 0x4c4623a6, 0x5f16d052, 0xad7d5351,
};

#define MOVE_MAX 64u /* words */

/* x^(64 * n - 33), n from 1. Each multiplication below adds the 33. */
static const uint32_t MOVES[MOVE_MAX] = {
    0x00000001, 0x493c7d27, 0xf20c0dfe, 0xba4fc28e, 0x3da6d0cb, 0xddc0152b, 0x1c291d04,
    0x9e4addf8, 0x740eef02, 0x39d3b296, 0x083a6eec, 0x0715ce53, 0xc49f4f67, 0x47db8317,
    0x2ad91c30, 0x0d3b6092, 0x6992cea2, 0xc96cfdc0, 0x7e908048, 0x878a92a7, 0x1b3d8f29,
    0xdaece73e, 0xf1d0f55e, 0xab7aff2a, 0xa87ab8a8, 0x2162d385, 0x8462d800, 0x83348832,
    0x71d111a8, 0x299847d5, 0xffd852c6, 0xb9e02b86, 0xdcb17aa4, 0x18b33a4e, 0xf37c5aee,
    0xb6dd949b, 0x6051d5a2, 0x78d9ccb7, 0x18b0d4ff, 0xbac2fd7b, 0x21f3d99c, 0xa60ce07b,
    0x8f158014, 0xce7f39f4, 0xa00457f7, 0x61d82e56, 0x8d6d2c43, 0xd270f1a2, 0x00ac29cf,
    0xc619809d, 0xe9adf796, 0x2b3cac5d, 0x96638b34, 0x65863b64, 0xe0e9f351, 0x1b03397f,
    0x9af01f2d, 0xebb883bd, 0x2cff42cf, 0xb3e32c28, 0x88f25a3a, 0x064f7f26, 0x4e36f0b0,
    0xdd7e3b0c,
};

uint32_t
orr_crc32c_bytewise(uint32_t crc, const uint8_t *at, size_t size)
{
    crc = ~crc;
    for (size_t i = 0; i < size; i++) {
        crc = crc >> 8 ^ REMAINDERS[(crc ^ at[i]) & 0xff];
    }
    return ~crc;
}

uint32_t
orr_crc32c_multiply_bitwise(uint32_t a, uint32_t b)
{
    uint64_t product = 0;

    for (unsigned bit = 0; bit < 32; bit++) {
        product ^= (uint64_t)a * (b & 1u << bit);
    }
    for (size_t i = 0; i < sizeof product; i++) {
        product = product >> 8 ^ REMAINDERS[product & 0xff];
    }
    return (uint32_t)product;
}

#if CRC32C_HAS_SSE42
static inline uint64_t
word_at(const uint8_t *at, size_t index)
{
    uint64_t word;

    memcpy(&word, at + index * sizeof word, sizeof word);
    return word;
}

__attribute__((target("sse4.2"))) uint32_t
orr_crc32c_sse42(uint32_t crc, const uint8_t *at, size_t size)
{
    uint64_t sum = (uint32_t)~crc;

    for (; size >= 32; size -= 32, at += 32) {
        sum = _mm_crc32_u64(sum, word_at(at, 0));
        sum = _mm_crc32_u64(sum, word_at(at, 1));
        sum = _mm_crc32_u64(sum, word_at(at, 2));
        sum = _mm_crc32_u64(sum, word_at(at, 3));
    }
    if ((size & 16) != 0) {
        sum = _mm_crc32_u64(sum, word_at(at, 0));
        sum = _mm_crc32_u64(sum, word_at(at, 1));
        at += 16;
    }
    if ((size & 8) != 0) {
        sum = _mm_crc32_u64(sum, word_at(at, 0));
        at += 8;
    }
    if ((size & 4) != 0) {
        uint32_t half;

        memcpy(&half, at, sizeof half);
        sum = _mm_crc32_u32((uint32_t)sum, half);
        at += sizeof half;
    }
    if ((size & 2) != 0) {
        sum = _mm_crc32_u16((uint32_t)sum, (uint16_t)(at[0] | at[1] << 8));
        at += 2;
    }
    if ((size & 1) != 0) {
        sum = _mm_crc32_u8((uint32_t)sum, *at);
    }
    return ~(uint32_t)sum;
}

/* Three thirds at once, for each word waits for the one before it: three cycles of which the
 * processor could use each. The sums of the first two are then moved over what follows them,
 * which multiplies them by x^(bits) modulo the polynomial.
 *
 * Source: Gopal et al., "Fast CRC Computation for iSCSI Polynomial Using CRC32 Instruction",
 * Intel 2011. */

#define THIRD_MIN ((size_t)4) /* words; below, putting together costs more than it saves */
#define THIRD_MAX (MOVE_MAX / 2)

__attribute__((target("sse4.2,pclmul"))) static inline uint64_t
move_over(uint64_t sum, size_t words)
{
    __m128i factor = {MOVES[words - 1], 0};
    __m128i product = {(int64_t)sum, 0};

    product = _mm_clmulepi64_si128(product, factor, 0);
    return (uint64_t)product[0];
}

__attribute__((target("sse4.2,pclmul"))) uint32_t
orr_crc32c_pclmul(uint32_t crc, const uint8_t *at, size_t size)
{
    uint64_t sum = (uint32_t)~crc;

    while (size >= 3 * THIRD_MIN * sizeof sum) {
        size_t third = size / (3 * sizeof sum);
        uint64_t second = 0;
        uint64_t last = 0;

        third = third < THIRD_MAX ? third : THIRD_MAX;
        for (size_t i = 0; i < third; i++) {
            sum = _mm_crc32_u64(sum, word_at(at, i));
            second = _mm_crc32_u64(second, word_at(at, third + i));
            last = _mm_crc32_u64(last, word_at(at, 2 * third + i));
        }
        sum = last ^ _mm_crc32_u64(0, move_over(sum, 2 * third) ^ move_over(second, third));
        at += 3 * third * sizeof sum;
        size -= 3 * third * sizeof sum;
    }
    return orr_crc32c_sse42(~(uint32_t)sum, at, size);
}

__attribute__((target("sse4.2,pclmul"))) uint32_t
orr_crc32c_multiply_pclmul(uint32_t a, uint32_t b)
{
    __m128i left = {a, 0};
    __m128i right = {b, 0};
    __m128i product = _mm_clmulepi64_si128(left, right, 0);

    return (uint32_t)_mm_crc32_u64(0, (uint64_t)product[0]);
}

#define LINE ((size_t)64) /* bytes in a register of AVX-512 */

/* Moves the line `sum` over some lines, and adds it to the last of them. */
__attribute__((target("avx512f,vpclmulqdq"))) static inline __m512i
fold(__m512i sum, size_t lines, __m512i last)
{
    __m512i factors = _mm512_broadcast_i32x4((__m128i){MOVES[8 * lines], MOVES[8 * lines - 1]});

    return _mm512_clmulepi64_epi128(sum, factors, 0x00) ^
           _mm512_clmulepi64_epi128(sum, factors, 0x11) ^ last;
}

/* Folds at least four lines into one, which has the checksum of all of them. Each fold waits
 * for the one before it, so four sums take turns.
 *
 * Source: Gopal et al., "Fast CRC Computation for Generic Polynomials Using PCLMULQDQ
 * Instruction", Intel 2009. */
__attribute__((target("sse4.2,avx512f,vpclmulqdq"))) static uint32_t
fold_lines(uint32_t crc, const uint8_t *at, size_t size)
{
    __m512i sum = _mm512_loadu_si512(at) ^ (__m512i) { (uint32_t)~crc };
    __m512i second = _mm512_loadu_si512(at + LINE);
    __m512i third = _mm512_loadu_si512(at + 2 * LINE);
    __m512i fourth = _mm512_loadu_si512(at + 3 * LINE);
    uint8_t line[LINE];

    for (at += 4 * LINE, size -= 4 * LINE; size >= 4 * LINE; at += 4 * LINE, size -= 4 * LINE) {
        sum = fold(sum, 4, _mm512_loadu_si512(at));
        second = fold(second, 4, _mm512_loadu_si512(at + LINE));
        third = fold(third, 4, _mm512_loadu_si512(at + 2 * LINE));
        fourth = fold(fourth, 4, _mm512_loadu_si512(at + 3 * LINE));
    }
    sum = fold(sum, 3, fold(second, 2, fold(third, 1, fourth)));
    for (; size >= LINE; at += LINE, size -= LINE) {
        sum = fold(sum, 1, _mm512_loadu_si512(at));
    }
    _mm512_storeu_si512(line, sum);
    return orr_crc32c_sse42(orr_crc32c_sse42(UINT32_MAX, line, LINE), at, size);
}

/* The processor overlaps the plain loop over fewer bytes with the caller's work. */
#define PARALLEL_MIN (4 * LINE)
#endif

uint32_t
orr_crc32c(uint32_t crc, OrrBytes bytes)
{
#if CRC32C_HAS_SSE42
    if (__builtin_cpu_supports("sse4.2")) {
        if (bytes.size < PARALLEL_MIN || !__builtin_cpu_supports("pclmul")) {
            return orr_crc32c_sse42(crc, bytes.data, bytes.size);
        }
        return __builtin_cpu_supports("avx512f") && __builtin_cpu_supports("vpclmulqdq")
                   ? fold_lines(crc, bytes.data, bytes.size)
                   : orr_crc32c_pclmul(crc, bytes.data, bytes.size);
    }
#endif
    return orr_crc32c_bytewise(crc, bytes.data, bytes.size);
}

static uint32_t
multiply(uint32_t a, uint32_t b)
{
#if CRC32C_HAS_SSE42
    if (__builtin_cpu_supports("sse4.2") && __builtin_cpu_supports("pclmul")) {
        return orr_crc32c_multiply_pclmul(a, b);
    }
#endif
    return orr_crc32c_multiply_bitwise(a, b);
}

/* The function multiplies the first checksum by x^(bits of the second string), by repeated
 * squaring. Source: crc32_combine() of zlib. */
uint32_t
orr_crc32c_combine(uint32_t first, uint32_t second, size_t second_size)
{
    static const uint8_t zeros[sizeof(uint64_t)];
    size_t words = second_size / sizeof zeros;
    uint32_t factor = MOVES[MOVE_MAX - 1];

    first = ~orr_crc32c(~first, orr_bytes(zeros, second_size % sizeof zeros));
    if (words % MOVE_MAX != 0) {
        first = multiply(first, MOVES[words % MOVE_MAX - 1]);
    }
    for (size_t moves = words / MOVE_MAX; moves != 0; moves /= 2) {
        first = moves % 2 != 0 ? multiply(first, factor) : first;
        factor = multiply(factor, factor);
    }
    return first ^ second;
}
