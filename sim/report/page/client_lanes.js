// The lanes that show what the clients saw: success, latency and lost writes.
import { svg } from "./dom.js";
import { count, duration, instant, percent, plural } from "./format.js";
import { spanAt, unite } from "./model.js";
import { boxesPath, extent, scaleNote, visible } from "./shapes.js";

/**
 * The finest resolution in which an interval is at least two pixels wide.
 * @param {Run} run
 * @param {Frame} frame
 */
function intervalsIn(run, frame) {
    const fitting = run.resolutions.find(([first]) => frame.x(first.to) - frame.x(first.from) >= 2);
    return visible(fitting ?? run.resolutions[run.resolutions.length - 1], frame);
}

/**
 * @param {Run} run
 * @param {string} label
 * @param {number} height
 * @param {(intervals: Interval[], frame: Frame) => SVGElement[]} draw
 * @param {(interval: Interval) => string} describe
 * @returns {Lane}
 */
function clientLane(run, label, height, draw, describe) {
    return {
        label,
        height,
        draw: (frame) => draw(intervalsIn(run, frame), frame),
        describe: (time, _, frame) => {
            const interval = spanAt(intervalsIn(run, frame), time);
            return interval
                ? `${describe(interval)}\nin the ${duration(interval.to - interval.from)} from ${instant(interval.from)}`
                : "";
        },
    };
}

/**
 * @param {Interval[]} intervals
 * @param {Frame} frame
 */
function drawSuccess(intervals, frame) {
    const busy = intervals.filter((interval) => interval.succeeded + interval.failed > 0);
    const failures = busy
        .filter((interval) => interval.failed > 0)
        .map((interval) => {
            const height = Math.max(1.5, (34 * interval.failed) / (interval.succeeded + interval.failed));
            return { ...extent(frame, interval), y: 2, height };
        });
    const all = unite(busy).map((interval) => ({ ...extent(frame, interval), y: 2, height: 34 }));
    return [boxesPath("succeeded", all), boxesPath("refused", failures)];
}

/**
 * The axis is logarithmic.
 * @param {Interval[]} intervals
 * @param {Frame} frame
 */
function drawLatency(intervals, frame) {
    const answered = intervals.filter((interval) => interval.succeeded > 0);
    if (answered.length === 0) return [];
    const least = Math.max(1, Math.min(...answered.map((interval) => interval.median)));
    const most = Math.max(...answered.map((interval) => interval.p99));
    const y = (/** @type {number} */ took) =>
        42 - (27 * Math.log(Math.max(took, least) / least)) / Math.log(Math.max(most / least, 2));
    const line = (/** @type {"median" | "p99"} */ name) => {
        const points = answered.map((interval, i) => {
            const { x, width } = extent(frame, interval);
            return `${answered[i - 1]?.to === interval.from ? "L" : "M"}${x} ${y(interval[name])}h${width}`;
        });
        return svg("path", { class: name, d: points.join("") });
    };
    return [line("p99"), line("median"), scaleNote(frame, `${duration(least)} to ${duration(most)}`)];
}

/**
 * @param {Interval[]} intervals
 * @param {Frame} frame
 */
function drawLosses(intervals, frame) {
    const lossy = intervals.filter((interval) => interval.lost > 0);
    const most = Math.max(...lossy.map((interval) => interval.lost));
    const bars = lossy.map((interval) => {
        const height = Math.max(3, (18 * interval.lost) / most);
        return { ...extent(frame, interval, 2.5), y: 21 - height, height };
    });
    const sum = lossy.reduce((total, interval) => total + interval.lost, 0);
    const base = svg("rect", { class: "ground", ...extent(frame, frame), y: 21, height: 1 });
    return [base, boxesPath("conflict", bars), scaleNote(frame, sum > 0 ? `${count(sum)} lost` : "none")];
}

/**
 * @param {Run} run
 * @returns {Lane[]}
 */
export function clientLanes(run) {
    if (run.resolutions.length === 0) return [];
    return [
        {
            label: "Clients",
            height: 28,
            legend: [
                ["succeeded", "succeeded"],
                ["refused", "failed"],
                ["median", "median"],
                ["p99", "p99"],
            ],
        },
        clientLane(run, "success", 38, drawSuccess, ({ succeeded, failed }) =>
            succeeded + failed > 0
                ? `${percent(succeeded / (succeeded + failed))} of ${plural(succeeded + failed, "operation")} succeeded`
                : "no operations",
        ),
        clientLane(run, "latency", 46, drawLatency, ({ succeeded, median, p99 }) =>
            succeeded > 0 ? `median ${duration(median)}, p99 ${duration(p99)}` : "no answers",
        ),
        clientLane(
            run,
            "lost writes",
            24,
            drawLosses,
            ({ lost }) => `${plural(lost, "acknowledged write")} lost`,
        ),
    ];
}
