// The panel beside the timeline: what happened at one moment, and what each node believed then.
import { html, table } from "./dom.js";
import { enumerate, instant } from "./format.js";
import { describeState, FLAG, MEMBER, nodeName, opinionsAt, PROCESS, ROLE, spanAt } from "./model.js";
import { linkTo } from "./summary.js";

const EVENTS_SHOWN = 3;
const VIEWS_SHOWN = 4;
const PRIMARIES_SHOWN = 6;
const NODES_OPEN_MAX = 30;

/** @typedef {{node: number, primaries: string[], doubts: number[][]}} View */

/** The titles of `doubts` in a View, and the states that they list. */
const DOUBTS = /** @type {const} */ ([
    ["suspects", MEMBER.suspected],
    ["failed", MEMBER.failed],
    ["unknown", MEMBER.unknown],
]);

/**
 * What each node with a memory believed about the cluster.
 * @param {Run} run
 * @param {number} time
 */
function viewsAt(run, time) {
    const states = run.states.map((own) => spanAt(own, time));
    const believers = [...states.keys()].filter((node) => states[node]?.role !== ROLE.unknown);
    const views = believers.flatMap((node) => {
        const opinions = states[node] && opinionsAt(run, node, time);
        if (!opinions) return [];
        const primaries = run.data.shards.map(() => "");
        opinions.forEach(({ isPrimary, shard }, peer) => {
            if (isPrimary && shard >= 0) primaries[shard] = nodeName(run, peer);
        });
        const peers = [...opinions.keys()].filter((peer) => states[peer]?.process !== PROCESS.absent);
        return [
            {
                node,
                primaries,
                doubts: DOUBTS.map(([, state]) => peers.filter((peer) => opinions[peer].state === state)),
            },
        ];
    });
    return { views, unrecorded: believers.length - views.length };
}

/**
 * @param {Run} run
 * @param {number[]} nodes
 */
function namesOf(run, nodes) {
    return enumerate(
        nodes.map((node) => nodeName(run, node)),
        nodes.length > 9 ? 3 : 9,
    );
}

/**
 * @param {Run} run
 * @param {View[]} party Nodes that agree on the primaries.
 * @param {number[]} disputed The shards about whose primary the parties disagree.
 */
function partyCard(run, party, disputed) {
    const { shards } = run.data;
    const { primaries } = party[0];
    const known = [...shards.keys()].filter((shard) => primaries[shard] || disputed.includes(shard));
    const shown = known.length > PRIMARIES_SHOWN ? disputed.slice(0, PRIMARIES_SHOWN) : known;
    const chips = shown.map((shard) =>
        html(
            "span",
            disputed.includes(shard) ? "chip disputed" : "chip",
            `${shards[shard]}: ${primaries[shard] || "none"}`,
        ),
    );
    const rows = DOUBTS.flatMap(([title], i) => {
        const votes = run.data.nodes.map(() => 0);
        for (const node of party.flatMap((view) => view.doubts[i])) votes[node]++;
        const nodes = [...votes.keys()].filter((node) => 2 * votes[node] > party.length);
        const isShared = nodes.every((node) => votes[node] === party.length);
        const words = html("dd", "", namesOf(run, nodes), !isShared && html("span", "quiet", " (for most)"));
        return nodes.length > 0 ? [html("dt", "", title), words] : [];
    });
    if (chips.length > 0) rows.unshift(html("dt", "", "primaries"), html("dd", "", ...chips));
    const body =
        rows.length > 0 ? html("dl", "", ...rows) : html("p", "quiet", "Most of them suspect no node.");
    return html(
        "li",
        "",
        html(
            "b",
            "",
            namesOf(
                run,
                party.map((view) => view.node),
            ),
        ),
        body,
    );
}

/**
 * @param {Run} run
 * @param {View[]} views
 */
function partiesOf(run, views) {
    /** @type {Map<string, View[]>} */
    const byPrimaries = new Map();
    for (const view of views) {
        const key = JSON.stringify(view.primaries);
        byPrimaries.set(key, [...(byPrimaries.get(key) ?? []), view]);
    }
    const parties = [...byPrimaries.values()].sort((a, b) => b.length - a.length);
    const disputed = [...run.data.shards.keys()].filter(
        (shard) => new Set(views.map((view) => view.primaries[shard]).filter(Boolean)).size > 1,
    );
    return html(
        "div",
        "",
        html(
            "h3",
            "",
            disputed.length > 0 ? "The nodes disagree about the primaries" : "What the nodes believe",
        ),
        html("ul", "views", ...parties.slice(0, VIEWS_SHOWN).map((party) => partyCard(run, party, disputed))),
        parties.length > VIEWS_SHOWN &&
            html("p", "quiet", `These are the ${VIEWS_SHOWN} most common of ${parties.length} views.`),
    );
}

/**
 * Leader, term, voters and lag, as the running nodes saw them. It is empty without a Raft log.
 * @param {Run} run
 * @param {number} time
 */
function raftCard(run, time) {
    const members = run.states.flatMap((own, node) => {
        const state = spanAt(own, time);
        return state?.process === PROCESS.running && state.role !== ROLE.unknown && state.applied > 0
            ? [{ ...state, node }]
            : [];
    });
    if (members.length === 0) return "";
    const term = Math.max(...members.map((member) => member.term));
    const newest = Math.max(...members.map((member) => member.applied));
    const oldest = Math.min(...members.map((member) => member.applied));
    const names = (/** @type {(member: State) => unknown} */ test) =>
        namesOf(
            run,
            members.filter(test).map((member) => member.node),
        ) || "none";
    const slowest = names((member) => member.applied === oldest);
    const rows = [
        ["leader", names((member) => member.flags & FLAG.raftLeader && member.term === term)],
        ["term", String(term)],
        ["voters", names((member) => member.flags & FLAG.raftVoter)],
        ["lag", oldest === newest ? "none" : `${newest - oldest} of ${newest} entries at ${slowest}`],
    ].flatMap(([title, words]) => [html("dt", "", title), html("dd", "", words)]);
    return html(
        "div",
        "raft",
        html("h3", "", "The Raft log of the running nodes"),
        html("ul", "views", html("li", "", html("dl", "", ...rows))),
    );
}

/** @param {Line} line */
export function eventRow([at, kind, text]) {
    const name = ["phase", "injected", "check"].includes(kind) ? kind : "decided";
    return html("li", name, linkTo(at, html("time", "", instant(at)), " ", html("span", "", text)));
}

/**
 * @param {Run} run
 * @param {number} time
 * @param {View[]} views
 */
function nodeTable(run, time, views) {
    const rows = run.states.map((states, node) => {
        const state = spanAt(states, time);
        const [name, words] = describeState(run, state);
        const doubts = views.find((view) => view.node === node)?.doubts ?? [];
        const notes = doubts.map(
            (nodes, i) => nodes.length > 0 && html("div", "quiet", `${DOUBTS[i][0]}: ${namesOf(run, nodes)}`),
        );
        const epoch = state && state.role !== ROLE.unknown ? String(state.epoch) : "";
        return [
            html("span", "nowrap", html("i", `swatch ${name}`), nodeName(run, node)),
            html("div", "", words, ...notes),
            epoch,
        ];
    });
    return table(["node", "state", run.data.app ? "" : "epoch"], rows);
}

/**
 * @param {Run} run
 * @param {Element[]} controls
 */
export function momentPanel(run, controls) {
    const clock = html("h2");
    const body = html("div");
    const nodes = html("div");
    const details = html(
        "details",
        run.data.nodes.length <= NODES_OPEN_MAX ? { open: "" } : "",
        html("summary", "", "Each node"),
        nodes,
    );
    const element = html("aside", "card moment", html("div", "toolbar", clock, ...controls), body, details);
    let shown = -1;
    const show = (/** @type {number} */ time) => {
        if (time === shown) return;
        const past = run.data.lines.items.filter(([at]) => at <= time).slice(-EVENTS_SHOWN);
        const events = html("ol", { class: "events", "aria-live": "polite" }, ...past.map(eventRow));
        const { views, unrecorded } = viewsAt(run, time);
        shown = time;
        clock.textContent = `At ${instant(time)}`;
        body.replaceChildren(
            views.length > 0 ? partiesOf(run, views) : "",
            unrecorded > 0
                ? html("p", "quiet", `The views of ${unrecorded} nodes are not in this page.`)
                : "",
            raftCard(run, time),
            html("h3", "", "The last events"),
            events,
        );
        nodes.replaceChildren(nodeTable(run, time, views));
    };
    return { element, show };
}
