// The lanes that show the states, decisions and messages of the nodes.
import { svg } from "./dom.js";
import { count } from "./format.js";
import { describeState, entries, nodeName, spanAt } from "./model.js";
import { boxesPath, CHARACTER_WIDTH, extent, scaleNote, shorten, visible } from "./shapes.js";

export const NODE_LANES_MAX = 30;
/** Messages are drawn only in a window that is this short, and has no more than this many. */
const ARROW_WINDOW = 3e6;
const ARROWS_MAX = 1500;

/**
 * @param {Run} run
 * @param {Frame} frame
 * @param {(node: number) => number} middle
 */
function drawMessages(run, frame, middle) {
    const shown = run.data.messages.items.filter(
        ([sent, took]) => sent + took >= frame.from && sent <= frame.to,
    );
    if (frame.to - frame.from > ARROW_WINDOW || shown.length > ARROWS_MAX) return [];
    const outline = (/** @type {Message} */ [sent, took, from, to]) =>
        took < 0
            ? `M${frame.x(sent)} ${middle(from)}l6 ${(middle(to) - middle(from)) / 2}`
            : `M${frame.x(sent)} ${middle(from)}L${frame.x(sent + took)} ${middle(to)}m-2 0h4`;
    return [
        svg("path", {
            class: "message",
            d: shown
                .filter((message) => message[1] >= 0)
                .map(outline)
                .join(""),
        }),
        svg("path", {
            class: "message-lost",
            d: shown
                .filter((message) => message[1] < 0)
                .map(outline)
                .join(""),
        }),
    ];
}

/**
 * The state of a node, and its decisions and messages near the pointer.
 * @param {Run} run
 * @param {number} node
 * @param {number} time
 * @param {Frame} frame
 */
function describeNode(run, node, time, frame) {
    const isNear = (/** @type {number} */ at) => Math.abs(frame.x(at) - frame.x(time)) < 5;
    const decisions = run.data.lines.items.filter((line) => line[3].includes(node) && isNear(line[0]));
    const messages = run.data.messages.items
        .filter(
            ([sent, took, from, to]) =>
                (from === node && isNear(sent)) || (to === node && took >= 0 && isNear(sent + took)),
        )
        .map(
            ([, took, from, to, type]) =>
                `${run.data.messageTypes[type]}: ${nodeName(run, from)} → ${nodeName(run, to)}${took < 0 ? ", did not arrive" : ""}`,
        );
    const events = [
        ...decisions.map((line) => line[2]),
        ...(frame.to - frame.from > ARROW_WINDOW ? [] : messages),
    ];
    const state = describeState(run, spanAt(run.states[node], time))[1];
    return [`${nodeName(run, node)}: ${state}`, ...events.slice(0, 6)].join("\n");
}

/**
 * All nodes are one lane, because messages cross their rows. Many nodes get thin rows.
 * @param {Run} run
 * @param {boolean} showsAll
 * @returns {Lane}
 */
export function nodeLane(run, showsAll) {
    const { nodes, sites } = run.data;
    const order = [...nodes.keys()].sort((a, b) => nodes[a][1] - nodes[b][1]);
    const rows = new Map(order.map((node, row) => [node, row]));
    const isThin = nodes.length > NODE_LANES_MAX && !showsAll;
    const pitch = isThin ? Math.min(6, 300 / nodes.length) : 17;
    const stride = isThin ? Math.ceil(30 / pitch) : 1;
    const middle = (/** @type {number} */ node) => ((rows.get(node) ?? 0) + 0.5) * pitch;
    const drawStates = (/** @type {Frame} */ frame) => {
        const boxes = order.flatMap((node) =>
            visible(run.states[node], frame).map((state) => {
                const name = describeState(run, state)[0];
                const height = isThin ? Math.max(pitch, 1) : name === "replica" ? 3 : 11;
                return { name, ...extent(frame, state, 1), y: middle(node) - height / 2, height };
            }),
        );
        const names = ["replica", "primary", "fenced", "paused", "down"];
        return names.map((name) =>
            boxesPath(
                isThin ? `${name} thin` : name,
                boxes.filter((box) => box.name === name),
            ),
        );
    };
    const drawDecisions = (/** @type {Frame} */ frame) => {
        const lines = run.data.lines.items.filter(([at]) => at >= frame.from && at <= frame.to);
        const dots = lines.flatMap(([at, , , who]) =>
            who.map((node) => `M${Math.round(frame.x(at))} ${middle(node)}h0`),
        );
        return svg("path", { class: isThin ? "decision thin" : "decision", d: [...new Set(dots)].join("") });
    };
    const labels = (/** @type {Frame} */ frame) =>
        order.flatMap((node, row) => {
            if (row % stride !== 0) return [];
            const [name, site] = nodes[node];
            const fits = (sites[site]?.length ?? 0) + name.length < (frame.left - 16) / CHARACTER_WIDTH;
            const isFirst = site >= 0 && fits && nodes[order[row - stride]]?.[1] !== site;
            const y = Math.max(middle(node) + 4, 12);
            return [
                svg("text", { class: "label", x: frame.left - 10, y }, shorten(name, frame.left - 10)),
                svg("text", { class: "site", x: 0, y }, isFirst && sites[site]),
            ];
        });
    return {
        label: "",
        height: pitch * nodes.length + 6,
        draw: (frame) => [
            ...labels(frame),
            ...drawStates(frame),
            ...drawMessages(run, frame, middle),
            drawDecisions(frame),
        ],
        describe: (time, y, frame) =>
            describeNode(run, order[Math.min(Math.floor(y / pitch), order.length - 1)], time, frame),
    };
}

/**
 * @param {Run} run
 * @returns {Lane[]}
 */
export function trafficLanes(run) {
    const samples = entries(run.data.traffic, 3);
    const rates = samples.slice(1).map(([to, sent, lost], i) => {
        const [from, sentBefore, lostBefore] = samples[i];
        return {
            from,
            to,
            sent: ((sent - sentBefore) * 1e6) / (to - from),
            lost: ((lost - lostBefore) * 1e6) / (to - from),
        };
    });
    /** @type {Lane} */
    const lane = {
        label: "messages",
        height: 42,
        draw: (frame) => {
            const shown = visible(rates, frame);
            const most = Math.max(1, ...shown.map((rate) => Math.max(rate.sent, rate.lost)));
            const bars = (/** @type {"sent" | "lost"} */ part) =>
                shown.map((rate) => {
                    // The square root keeps the usual traffic visible beside a burst.
                    const height = 36 * Math.sqrt(rate[part] / most);
                    return { ...extent(frame, rate), y: 41 - height, height };
                });
            const note = scaleNote(frame, `up to ${count(Math.round(most))} /s; red: lost`);
            return [boxesPath("replica", bars("sent")), boxesPath("refused", bars("lost")), note];
        },
        describe: (time) => {
            const rate = spanAt(rates, time);
            return rate
                ? `${count(Math.round(rate.sent))} /s sent, ${count(Math.round(rate.lost))} /s lost`
                : "";
        },
    };
    return rates.length > 0 ? [lane] : [];
}
