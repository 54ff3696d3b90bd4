// The lanes of the timeline. Each draws itself at y = 0 into a frame, and describes what is under the pointer.
import { clientLanes } from "./client_lanes.js";
import { svg } from "./dom.js";
import { instant } from "./format.js";
import { NODE_LANES_MAX, nodeLane, trafficLanes } from "./node_lanes.js";
import { SHARD_LANES_MAX, serviceLanes } from "./service_lanes.js";
import { extent, shorten, visible } from "./shapes.js";

const FAULT_ROWS_MAX = 4;
/** @type {[string, string][]} */
const PROGRAM_LEGEND = [["replica", "running"]];
/** @type {[string, string][]} */
const ROLE_LEGEND = [
    ["primary", "serving"],
    ["fenced", "not serving"],
    ["replica", "replica"],
];

/**
 * @param {Run} run
 * @returns {Lane[]}
 */
function faultLanes(run) {
    /** @type {Fault[][]} */
    const rows = [];
    for (const fault of run.data.faults.items) {
        // A row is free when the label of its last fault has about enough room.
        const isFree = (/** @type {Fault} */ last) =>
            Math.max(last.to, last.from + run.whole.to / 7) <= fault.from;
        const byEnd = [...rows].sort((a, b) => a[a.length - 1].to - b[b.length - 1].to);
        const row = rows.find((found) => isFree(found[found.length - 1]));
        if (row || rows.length === FAULT_ROWS_MAX) (row ?? byEnd[0]).push(fault);
        else rows.push([fault]);
    }
    return rows.map((row, i) => ({
        label: i === 0 ? "faults" : "",
        height: 21,
        draw: (frame) =>
            visible(row, frame).flatMap((fault, k, shown) => {
                const { x, width } = extent(frame, fault, 2);
                const room = Math.min(shown[k + 1] ? frame.x(shown[k + 1].from) : Infinity, frame.right) - x;
                return [
                    svg("rect", {
                        class: fault.fault ? "fault" : "order",
                        x,
                        y: 16,
                        width,
                        height: 3,
                        rx: 1.5,
                    }),
                    svg("text", { class: "fault-text", x: x + 2, y: 11 }, shorten(fault.text, room - 6)),
                ];
            }),
        describe: (time, _, frame) => {
            const near = (frame.to - frame.from) / 100;
            const words = visible(row, { from: time - near, to: time + near }).map((fault) => {
                const until = fault.to > fault.from ? ` to ${instant(fault.to)}` : "";
                return `${fault.text}: ${instant(fault.from)}${until}`;
            });
            return words.slice(0, 5).join("\n");
        },
    }));
}

/** @param {Run} run */
export function isCrowded(run) {
    return (
        run.data.nodes.length > NODE_LANES_MAX ||
        run.services.filter((services) => services.length > 0).length > SHARD_LANES_MAX
    );
}

/**
 * @param {Run} run
 * @param {boolean} showsAll Each shard and node of a large cluster gets a row with its name.
 * @returns {Lane[]}
 */
export function lanesOf(run, showsAll) {
    /** @type {Lane} */
    const heading = {
        label: "Nodes",
        height: 28,
        legend: [
            ...(run.data.app ? PROGRAM_LEGEND : ROLE_LEGEND),
            ["paused", "paused"],
            ["down", "down"],
            ["dot", "decision"],
        ],
    };
    return [
        ...faultLanes(run),
        ...serviceLanes(run, showsAll),
        ...clientLanes(run),
        heading,
        nodeLane(run, showsAll),
        ...trafficLanes(run),
    ];
}
