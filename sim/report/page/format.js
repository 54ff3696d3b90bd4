// Numbers and lists as people read them.

/** @param {number} number */
export function count(number) {
    return number.toLocaleString("en-US");
}

/**
 * @param {number} number
 * @param {string} thing
 */
export function plural(number, thing) {
    return `${count(number)} ${thing}${number === 1 ? "" : "s"}`;
}

/** @param {number} number */
function rounded(number) {
    return Math.abs(number) >= 100 ? count(Math.round(number)) : String(Number(number.toPrecision(3)));
}

/**
 * A point in time, cut to milliseconds as in the text report.
 * @param {number} microseconds
 */
export function instant(microseconds) {
    return `${(Math.trunc(microseconds / 1e3) / 1e3).toFixed(3)} s`;
}

/** @param {number} microseconds */
export function duration(microseconds) {
    const inSeconds = microseconds === 0 || Math.abs(microseconds) >= 1e6;
    return inSeconds ? `${rounded(microseconds / 1e6)} s` : `${rounded(microseconds / 1e3)} ms`;
}

/**
 * Rounds down, so that only a whole is 100 %.
 * @param {number} share
 */
export function percent(share) {
    return `${Math.floor(share * 1e4 + 1e-6) / 100} %`;
}

/**
 * @param {number} number
 * @param {Unit} unit
 */
export function quantity(number, unit) {
    switch (unit) {
        case "ns":
            return duration(number / 1e3);
        case "ppm":
            return number > 2e6 ? `${rounded(number / 1e6)} ×` : percent(number / 1e6);
        case "bytes":
            return number >= 1e6 ? `${rounded(number / 1e6)} MB` : `${count(number)} B`;
        case "rate":
            return `${rounded(number / 1e6)} /s`;
        case "count":
            return count(number);
    }
}

/** @param {string[]} words */
export function enumerate(words, most = 9) {
    const rest = words.length - most;
    return rest > 1 ? `${words.slice(0, most).join(", ")} and ${rest} more` : words.join(", ");
}
