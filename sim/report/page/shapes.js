// Shapes and measures that the lanes of the timeline share.
import { svg } from "./dom.js";

export const CHARACTER_WIDTH = 6.6;

/**
 * @template {Span} Seen
 * @param {Seen[]} spans
 * @param {Span} frame
 */
export function visible(spans, frame) {
    return spans.filter((span) => span.to >= frame.from && span.from <= frame.to);
}

/**
 * The left edge and the width of a span. The shortest span is still seen.
 * @param {Frame} frame
 * @param {Span} span
 */
export function extent(frame, span, least = 1.5) {
    const x = Math.max(frame.x(span.from), frame.left);
    return { x, width: Math.max(Math.min(frame.x(span.to), frame.right) - x, least) };
}

/**
 * Draws many rectangles as one element.
 * @param {string} name
 * @param {{x: number, y: number, width: number, height: number}[]} boxes
 */
export function boxesPath(name, boxes) {
    const outlines = boxes.map(({ x, y, width, height }) => `M${x} ${y}h${width}v${height}h${-width}z`);
    return svg("path", { class: name, d: outlines.join("") });
}

/**
 * @param {string} text
 * @param {number} width
 */
export function shorten(text, width) {
    const room = Math.floor(width / CHARACTER_WIDTH);
    const characters = [...text];
    return characters.length <= room ? text : room < 5 ? "" : `${characters.slice(0, room - 1).join("")}…`;
}

/**
 * @param {Frame} frame
 * @param {string} text
 */
export function scaleNote(frame, text) {
    return svg("text", { class: "scale", x: frame.right - 4, y: 11 }, text);
}

/**
 * @param {Frame} frame
 * @returns {Span[]}
 */
export function columnsOf(frame) {
    const length = Math.max(1, Math.floor((frame.right - frame.left) / 3));
    const step = (frame.to - frame.from) / length;
    return Array.from({ length }, (_, i) => ({
        from: frame.from + i * step,
        to: frame.from + (i + 1) * step,
    }));
}
