/* decimal.h - numbers with a point for INCRBYFLOAT and HINCRBYFLOAT, as Redis has them.
 *
 * Redis computes these with the C type long double, which on x86-64 has 64 bits of precision,
 * and prints 17 decimals. Here the same is done in integers: the same digits on every machine,
 * with every compiler and in every locale.
 */
#ifndef ORR_NODE_DECIMAL_H
#define ORR_NODE_DECIMAL_H

#include "node/clients/command_util.h"

#define ORR_DECIMAL_PLACES 17u /* behind the point; what is beyond is rounded */

/* mantissa * 2^exponent */
typedef struct OrrDecimal {
    bool negative;
    bool infinite;
    uint64_t mantissa; /* its highest bit is set, or it is 0 */
    int32_t exponent;
} OrrDecimal;

/* Reads "-12.5", "3e4", ".5", "0x1p3", "inf", "infinity"; no spaces, not "nan", not what is too
 * large or so small that it would be 0, not more than 5119 characters. False: it is none. */
bool orr_decimal_parse(OrrBytes text, OrrDecimal *number);
/* number += other. False: the result is infinite or undefined. */
bool orr_decimal_add(OrrDecimal *number, const OrrDecimal *other);
/* Without trailing zeros, and without a point that nothing follows. `text` has room for
 * ORR_DECIMAL_TEXT_SIZE; returns the length. Not for infinite numbers. */
size_t orr_decimal_format(const OrrDecimal *number, char *text);

#endif
