// Derives from the records of a run who served when, and what a node believed at a moment.
import { plainNote } from "./harm.js";

// These are the values of SimProcess, OrrRole and OrrMemberState, and the flags of beliefs.c.
export const PROCESS = { absent: 0, running: 1, paused: 2, dead: 3, off: 4 };
export const ROLE = { unknown: -1, primary: 0, replica: 1, witness: 2 };
export const MEMBER = { alive: 0, suspected: 1, failed: 2, unknown: 3 };
export const FLAG = { serving: 1, merging: 2, clusterDown: 4, loading: 8, raftVoter: 16, raftLeader: 32 };

/**
 * @param {number[]} numbers
 * @param {number} length
 */
export function entries(numbers, length) {
    return Array.from({ length: numbers.length / length }, (_, i) =>
        numbers.slice(i * length, (i + 1) * length),
    );
}

/**
 * The span that contains `time`. The last span includes its end.
 * @template {Span} Found
 * @param {Found[]} spans
 * @param {number} time
 * @returns {Found | undefined}
 */
export function spanAt(spans, time) {
    const last = spans[spans.length - 1];
    return last?.to === time ? last : spans.find((span) => span.from <= time && time < span.to);
}

/** @param {Span[]} spans */
export function unite(spans) {
    /** @type {Span[]} */
    const united = [];
    for (const { from, to } of [...spans].sort((a, b) => a.from - b.from)) {
        const last = united[united.length - 1];
        if (last && from <= last.to) last.to = Math.max(last.to, to);
        else united.push({ from, to });
    }
    return united;
}

/**
 * @param {Log} log
 * @param {number} end
 */
function statesOf(log, end) {
    return entries(log.numbers, 10).map(
        ([from, process, role, shard, primary, epoch, flags, term, slots, applied], i, all) => {
            const to = all[i + 1]?.[0] ?? log.until ?? end;
            return { from, to, process, role, shard, primary, epoch, flags, term, slots, applied };
        },
    );
}

/**
 * A shard that has given all its slots away needs no server.
 * @param {(State & Span)[]} states The states of the shard's members.
 * @param {number} time
 */
function ownsSlots(states, time) {
    const now = states.filter((state) => state.from <= time && time < state.to);
    const running = now.filter((state) => state.process === PROCESS.running && state.role !== ROLE.unknown);
    const primaries = running.filter((state) => state.role === ROLE.primary);
    const witnesses = primaries.length > 0 ? primaries : now;
    return witnesses.length === 0
        ? states.some((state) => state.slots > 0)
        : witnesses.some((state) => state.slots > 0);
}

/**
 * @param {number} shard
 * @param {Episode[]} episodes
 * @param {Episode[]} struck
 * @param {(State & Span & {node: number})[]} states
 * @param {number} end
 * @param {boolean} isValue The lane is that of a program's value, which has no slots.
 */
function servicesOf(shard, episodes, struck, states, end, isValue) {
    const merging = states.filter(
        (state) => state.flags & FLAG.merging && state.process === PROCESS.running && state.slots > 0,
    );
    const edges = [
        0,
        end,
        ...[...episodes, ...struck].flatMap((episode) => episode.slice(0, 2)),
        ...states.map((state) => state.from),
    ];
    const times = [...new Set(edges)].filter((time) => time >= 0 && time <= end).sort((a, b) => a - b);
    /** @type {Service[]} */
    const services = [];
    times.slice(0, -1).forEach((from, i) => {
        const writers = merging
            .filter((state) => state.from <= from && from < state.to)
            .map((state) => state.node);
        const primaries = episodes
            .filter((episode) => episode[0] <= from && from < episode[1])
            .map((e) => e[3]);
        const nodes = [...new Set([...primaries, ...writers])].sort((a, b) => a - b);
        const several = writers.length > 0 ? "merging" : "conflict";
        const isStruck = struck.some((span) => span[0] <= from && from < span[1] && span[3] === nodes[0]);
        const single = isStruck && writers.length === 0 ? "struck" : "one";
        const kind = nodes.length === 0 ? "nobody" : nodes.length === 1 ? single : several;
        const last = services[services.length - 1];
        if (nodes.length === 0 && !isValue && !ownsSlots(states, from)) return;
        if (last?.to === from && last.kind === kind && String(last.nodes) === String(nodes))
            last.to = times[i + 1];
        else services.push({ from, to: times[i + 1], shard, kind, nodes });
    });
    return services;
}

/**
 * @param {RunData} data
 * @returns {Run}
 */
export function modelOf(data) {
    // The name of a line of the timeline says nothing to a reader.
    for (const fault of data.faults.items) fault.text = fault.text.replace(/ as [\w-]+$/, "");
    for (const check of data.checks.items) check.note = plainNote(check.note);
    for (const line of data.lines.items) if (line[1] === "check") line[2] = plainNote(line[2]);
    const states = data.beliefs.map((beliefs) => statesOf(beliefs.own, data.end));
    const tagged = states.flatMap((own, node) => own.map((state) => ({ ...state, node })));
    const { items, omitted } = data.episodes;
    const known = omitted > 0 ? (items[items.length - 1]?.[0] ?? 0) : data.end;
    const services = data.shards.map((_, shard) => {
        const episodes = items.filter((episode) => episode[2] === shard);
        const members = tagged.filter((state) => state.shard === shard);
        const struck = data.struck.items.filter((span) => span[2] === shard);
        return servicesOf(shard, episodes, struck, members, known, data.app);
    });
    const resolutions = data.clients.map(({ step, numbers }) =>
        entries(numbers, 5).map(([succeeded, failed, lost, median, p99], i) => {
            return { from: i * step, to: (i + 1) * step, succeeded, failed, lost, median, p99 };
        }),
    );
    return { data, whole: { from: 0, to: Math.max(data.end, 1000) }, states, services, resolutions };
}

/**
 * What `node` thought of each node at `time`. It is undefined if the page has no record of that.
 * @param {Run} run
 * @param {number} node
 * @param {number} time
 */
export function opinionsAt(run, node, time) {
    const log = run.data.beliefs[node].peers;
    if (!log || time >= (log.until ?? Infinity)) return undefined;
    const codes = run.data.beliefs.map((beliefs) => beliefs.first);
    for (let i = 0, at = log.numbers[0]; at <= time; i += 3, at += log.numbers[i] ?? Infinity) {
        codes[log.numbers[i + 1]] = log.numbers[i + 2];
    }
    return codes.map((code) => ({ state: code & 3, isPrimary: (code & 4) !== 0, shard: (code >> 3) - 1 }));
}

/**
 * @param {Run} run
 * @param {number} node
 */
export function nodeName(run, node) {
    return run.data.nodes[node]?.[0] ?? "an unknown node";
}

/**
 * The class that draws a state, and the state in words.
 * @param {Run} run
 * @param {State | undefined} state
 * @returns {[name: string, words: string]}
 */
export function describeState(run, state) {
    if (!state) return ["absent", "not recorded"];
    if (state.process === PROCESS.absent) return ["absent", "not started"];
    if (state.process === PROCESS.paused) return ["paused", "paused"];
    if (state.process !== PROCESS.running)
        return ["down", state.process === PROCESS.off ? "without power" : "down"];
    if (state.role === ROLE.unknown) return ["replica", "running"];
    if (state.role === ROLE.witness) return ["replica", "witness"];
    const shard = run.data.shards[state.shard] ?? "a new shard";
    const doubt = state.flags & FLAG.clusterDown ? "; cluster is down" : "";
    if (state.flags & FLAG.merging) return ["primary", `takes writes for ${shard}${doubt}`];
    if (state.role === ROLE.replica) {
        const under = state.primary >= 0 ? ` under ${nodeName(run, state.primary)}` : "";
        return [
            "replica",
            `replica of ${shard}${under}${state.flags & FLAG.loading ? ", loading" : ""}${doubt}`,
        ];
    }
    if (state.slots === 0) return ["replica", `primary of ${shard}, no slots${doubt}`];
    if (!(state.flags & FLAG.serving)) return ["fenced", `primary of ${shard}, not serving${doubt}`];
    return ["primary", `primary of ${shard}, serves ${state.slots} slots${doubt}`];
}
