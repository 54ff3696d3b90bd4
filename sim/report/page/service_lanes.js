// The lanes that show who served each shard.
import { svg } from "./dom.js";
import { count, duration, enumerate, instant, plural } from "./format.js";
import { nodeName, ROLE, spanAt } from "./model.js";
import { boxesPath, columnsOf, extent, scaleNote, shorten, visible } from "./shapes.js";

export const SHARD_LANES_MAX = 8;

/**
 * @param {Run} run
 * @param {Service} service
 */
function serviceText(run, service) {
    const names = service.nodes.map((node) => nodeName(run, node));
    if (service.kind === "struck") return `${names[0]} is hit`;
    if (service.kind === "merging") return `${enumerate(names, 4)}; the last write wins`;
    return service.kind === "conflict" ? `${names.join(" and ")} at once` : enumerate(names, 4) || "nobody";
}

/**
 * @param {Run} run
 * @param {number} shard
 * @returns {Lane}
 */
function shardLane(run, shard) {
    const services = run.services[shard];
    const servers = [...new Set(services.flatMap((service) => service.nodes))];
    const isFine = (/** @type {Service} */ service) => service.kind === "one" || service.kind === "merging";
    return {
        label: `${run.data.app ? "" : "shard "}${run.data.shards[shard]}`,
        height: 23,
        // Outages and conflicts are drawn last, because the shortest of them must not be covered.
        draw: (frame) =>
            visible(
                [...services.filter(isFine), ...services.filter((service) => !isFine(service))],
                frame,
            ).flatMap((service) => {
                const { x, width } = extent(frame, service, isFine(service) ? 1 : 2.5);
                const name =
                    service.kind === "one" ? `server${servers.indexOf(service.nodes[0]) % 3}` : service.kind;
                return [
                    svg("rect", { class: name, x, y: 1, width, height: 20, rx: 2 }),
                    svg(
                        "text",
                        { class: `on-${service.kind}`, x: x + 6, y: 15 },
                        shorten(serviceText(run, service), width - 8),
                    ),
                ];
            }),
        describe: (time) => {
            const service = spanAt(services, time);
            return service
                ? `${run.data.app ? "held" : "served"} by ${serviceText(run, service)}\n${duration(service.to - service.from)} from ${instant(service.from)}`
                : "";
        },
    };
}

/**
 * Counts the shards of a large cluster that do not have exactly one sound server.
 * @param {Run} run
 * @returns {Lane}
 */
function troubleLane(run) {
    const troubles = run.services
        .flat()
        .filter((service) => ["nobody", "struck", "conflict"].includes(service.kind));
    const countIn = (/** @type {Service[]} */ found) => new Set(found.map((service) => service.shard)).size;
    return {
        label: `${count(run.data.shards.length)} shards`,
        height: 36,
        draw: (frame) => {
            const shown = visible(troubles, frame);
            const columns = columnsOf(frame).map((column) => ({ column, found: visible(shown, column) }));
            const most = Math.max(1, ...columns.map(({ found }) => countIn(found)));
            const bars = (/** @type {(service: Service) => boolean} */ counts) =>
                columns.map(({ column, found }) => {
                    const height = (32 * countIn(found.filter(counts))) / most;
                    return { ...extent(frame, column), y: 33 - height, height };
                });
            return [
                svg("rect", { class: "ground", ...extent(frame, frame), y: 1, height: 32 }),
                boxesPath(
                    "refused",
                    bars(() => true),
                ),
                boxesPath(
                    "conflict",
                    bars((service) => service.kind === "conflict"),
                ),
                scaleNote(frame, shown.length > 0 ? `up to ${most} in trouble` : "all served"),
            ];
        },
        describe: (time) =>
            `${plural(countIn(visible(troubles, { from: time, to: time })), "shard")} with no server, two servers, or one that a fault has hit`,
    };
}

/**
 * Stacks the slots that each shard owns. Only a run in which slots move has this lane.
 * @param {Run} run
 * @returns {Lane[]}
 */
function slotLanes(run) {
    const reports = run.states.flat().filter((state) => state.role === ROLE.primary && state.shard >= 0);
    const byShard = run.data.shards.map((_, shard) =>
        reports.filter((state) => state.shard === shard).sort((a, b) => b.from - a.from),
    );
    const moves = byShard.some(
        (states) => new Set(states.map((state) => state.slots).filter(Boolean)).size > 1,
    );
    const slotsAt = (/** @type {number} */ time) =>
        byShard.map((states) => states.find((state) => state.from <= time)?.slots ?? 0);
    /** @type {Lane} */
    const lane = {
        label: "slots",
        height: 52,
        draw: (frame) => {
            const stacks = columnsOf(frame).map((column) => {
                const slots = slotsAt(column.from);
                const scale =
                    48 /
                    Math.max(
                        16384,
                        slots.reduce((sum, part) => sum + part),
                    );
                let y = 2;
                return slots.map((part) => {
                    y += part * scale;
                    return { ...extent(frame, column), y: y - part * scale, height: part * scale };
                });
            });
            return [0, 1, 2].map((tone) =>
                boxesPath(
                    `server${tone}`,
                    stacks.flatMap((stack) => stack.filter((_, shard) => shard % 3 === tone)),
                ),
            );
        },
        describe: (time) =>
            enumerate(slotsAt(time).map((slots, shard) => `${run.data.shards[shard]} ${count(slots)}`)),
    };
    return moves ? [lane] : [];
}

/**
 * @param {Run} run
 * @param {boolean} showsAll
 * @returns {Lane[]}
 */
export function serviceLanes(run, showsAll) {
    // The time in which the cluster forms says nothing about the shards that a fault has hit.
    const firstFault = run.data.faults.items[0]?.from ?? 0;
    const weight = (/** @type {number} */ shard) =>
        run.services[shard].reduce(
            (sum, { kind, from, to }) =>
                sum +
                (kind === "conflict" ? 1e4 : ["nobody", "struck"].includes(kind) && to > firstFault ? 1 : 0) *
                    (to - from),
            0,
        );
    const all = [...run.services.keys()].filter((shard) => run.services[shard].length > 0);
    if (all.length === 0) return [];
    const isLarge = all.length > SHARD_LANES_MAX && !run.data.app;
    const isCut = isLarge && !showsAll;
    const title = run.data.app ? "Who had a value" : "Who served";
    const shown = isCut ? [...all].sort((a, b) => weight(b) - weight(a)).slice(0, SHARD_LANES_MAX / 2) : all;
    /** @type {Lane} */
    const heading = {
        label: isCut ? `Who served: the ${shown.length} most affected shards` : title,
        height: 28,
        legend: [
            ["server0", "one node"],
            ["struck", "hit"],
            ["conflict", "two at once"],
            ["nobody", "nobody"],
        ],
    };
    const overview = isLarge ? [troubleLane(run)] : [];
    return [heading, ...overview, ...shown.map((shard) => shardLane(run, shard)), ...slotLanes(run)];
}
