// The data that the program writes into a page. Times are microseconds of the scenario, and the index -1 means none.

/** A list that may have been too long for the page. */
interface List<Item> {
    items: Item[];
    omitted: number;
}

type Unit = "count" | "ns" | "ppm" | "bytes" | "rate";

interface Page {
    version: string;
    exitCode: number;
}

/** The longest outage of a shard in one run: page_harm.c. */
interface Outage {
    length: number;
    end: "none" | "failover" | "lateFailover" | "return" | "endless";
    /** A check failed during it, and no failover ended it in time. */
    down: boolean;
    reason: string;
}

type Address = [node: string, address: string];

// ---- run: page_run.c, page_clients.c, beliefs.c

interface Check {
    text: string;
    verdict: "held" | "failed" | "undecided" | "skipped";
    note: string;
    safety: boolean;
    /** Real processes do not show it. */
    unseen: boolean;
    measure: boolean;
    value?: number;
    unit?: Unit;
    at?: number;
}

/** `kind` is "phase", "injected", "check", or the name of a decision. */
type Line = [at: number, kind: string, text: string, nodes: number[]];
type Episode = [from: number, to: number, shard: number, node: number];
/** `took` is -1 if the message did not arrive. */
type Message = [sent: number, took: number, from: number, to: number, type: number];

interface Fault {
    from: number;
    to: number;
    text: string;
    /** It is false for a command of an operator. */
    fault: boolean;
    nodes: number[];
}

interface Loss {
    at: number;
    operation: string;
    key: string;
    node: number;
    listed: boolean;
}

/** Entries of equal length, one after the other. The record ends at `until`, if that is given. */
interface Log {
    numbers: number[];
    until?: number;
}

interface Beliefs {
    /** The opinion that all nodes have of this node before their logs begin. */
    first: number;
    /** Each entry has the members of a State, in their order. */
    own: Log;
    /** Each entry is the time since the one before, a peer and an opinion. It is missing if it did not fit. */
    peers?: Log;
}

interface RunData extends Page {
    kind: "run";
    name: string;
    variant: string;
    path: string;
    source: string;
    server: string;
    setup: string;
    seed: string;
    digest: string;
    repeat: string;
    unserved: string;
    live: boolean;
    /** The nodes run a user's program. `shards` then names values, and `episodes` says who had them. */
    app: boolean;
    formed: boolean;
    expects: boolean;
    end: number;
    acknowledged: number;
    lost: number;
    lostInLedger: number;
    ledger: boolean;
    outage: Outage;
    addresses: List<Address>;
    keysUnknown: number;
    unrecorded: number;
    nodes: [name: string, site: number][];
    sites: string[];
    shards: string[];
    messageTypes: string[];
    checks: List<Check>;
    lines: List<Line>;
    episodes: List<Episode>;
    /** The ends of episodes, from the fault that hit the node until it stopped serving. */
    struck: List<Episode>;
    faults: List<Fault>;
    messages: List<Message>;
    losses: List<Loss>;
    /** From fine to coarse. Each entry has the members of an Interval after `to`. */
    clients: { step: number; numbers: number[] }[];
    beliefs: Beliefs[];
    /** Each entry is a time, and the messages sent and lost until then. */
    traffic: number[];
}

// ---- what the scripts derive from a run

interface Span {
    from: number;
    to: number;
}

interface State {
    from: number;
    process: number;
    role: number;
    shard: number;
    primary: number;
    epoch: number;
    flags: number;
    /** The term of the Raft log, or 0 without one. */
    term: number;
    slots: number;
    /** The last entry of that log that the node has applied. */
    applied: number;
}

interface Interval extends Span {
    succeeded: number;
    failed: number;
    lost: number;
    median: number;
    p99: number;
}

/** A time in which the same nodes served a shard. */
interface Service extends Span {
    shard: number;
    kind: "one" | "struck" | "conflict" | "merging" | "nobody";
    nodes: number[];
}

interface Run {
    data: RunData;
    whole: Span;
    states: (State & Span)[][];
    services: Service[][];
    resolutions: Interval[][];
}

/** The part of the time axis that is shown, and its place in pixels. */
interface Frame extends Span {
    left: number;
    right: number;
    x: (time: number) => number;
}

interface Lane {
    label: string;
    height: number;
    /** A heading has a legend of classes and their meanings, and draws nothing. */
    legend?: [name: string, meaning: string][];
    draw?: (frame: Frame) => SVGElement[];
    describe?: (time: number, y: number, frame: Frame) => string;
}

// ---- sweep and compare: page_seeds.c

interface Spread {
    text: string;
    measure: boolean;
    held: number;
    failed: number;
    undecided: number;
    unit: Unit;
    /** All values in order, or quantiles at equal distances. */
    values: number[];
}

interface Cause {
    exitCode: number;
    crashed: boolean;
    check: string;
    note: string;
    count: number;
    seeds: string[];
    /** The earliest and the latest time of the failure, as far as they are known. */
    times: number[];
    repeat: string;
    /** That of the first seed. A hunt has none. */
    outage?: Outage;
    shrink?: string;
    scenario?: string;
}

interface Group {
    name: string;
    variant: string;
    path: string;
    server: string;
    repeat?: string;
    end: number;
    exitCode: number;
    seeds: number;
    failed: number;
    checks: List<Spread>;
    causes: List<Cause>;
    /** For equal parts of the run: the least, median and greatest percentage of successful operations. */
    success: number[][];
    /** The words of --set, and those that make the variant. */
    sets: string[];
    /** The least, median and greatest of the seeds: the longest outage in nanoseconds, and the lost writes. */
    outages: number[];
    losses: number[];
    /** In so many seeds no failover ended the longest outage, or one did only after the fault. */
    noFailover: number;
    lateFailover: number;
}

interface SeedsData extends Page {
    kind: "sweep" | "compare";
    seeds: number;
    failed: number;
    failedGroups: number;
    /** The parts that a merge has done without. */
    missing: string;
    addresses: List<Address>;
    groups: List<Group>;
}

// ---- hunt: page_hunt.c

interface HuntData extends Page {
    kind: "hunt";
    app: boolean;
    name: string;
    runs: number;
    failed: number;
    server: string;
    nextSeed: string;
    missing: string;
    causes: List<Cause>;
    activities: string[];
    overlaps: number[][];
    unreached: string[];
}
