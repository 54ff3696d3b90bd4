// The first screen of a run: the verdict, its cause, and the steps that led there.
import { figure, html, masthead } from "./dom.js";
import { count, duration, instant, percent, plural } from "./format.js";
import { outageWords, verdictBadge } from "./harm.js";
import { nodeName, spanAt, unite } from "./model.js";

/** @typedef {{at: number, text: string, kind: string}} Step */

/** A write is lost by a fault that comes up to this long after it. */
const LOSS_LEAD = 1e6;

/**
 * The check that decides the verdict: the earliest of the worst kind.
 * @param {RunData} data
 * @returns {Check | undefined}
 */
function culpritOf(data) {
    const rank = (/** @type {Check} */ check) => (check.verdict === "undecided" ? 2 : check.safety ? 0 : 1);
    return data.checks.items
        .filter((check) => check.verdict === "failed" || check.verdict === "undecided")
        .sort((a, b) => rank(a) - rank(b) || (a.at ?? data.end) - (b.at ?? data.end))[0];
}

/**
 * An outage begins with the fault that ends a node's service, as the failover time does.
 * @param {Run} run
 * @returns {(Span & {shard: number}) | undefined}
 */
function longestOutage(run) {
    const outages = run.services.flatMap((services, shard) =>
        unite(services.filter(({ kind }) => kind === "nobody" || kind === "struck")).map((span) => ({
            ...span,
            shard,
        })),
    );
    return outages.sort((a, b) => b.to - b.from - (a.to - a.from))[0];
}

/**
 * Finds the moment that the page opens with, and the last fault before it. A check that fails only at the end of the
 * run says nothing about time, so the first lost write or the longest outage stands in for it.
 * @param {Run} run
 */
export function focusOf(run) {
    const { data } = run;
    const culprit = culpritOf(data);
    const failedAt =
        culprit?.verdict === "failed" && (culprit.at ?? data.end) < data.end ? culprit.at : undefined;
    const isLoss = failedAt === undefined && data.lost > 0 && /lost|ledger/.test(culprit?.text ?? "");
    const lostAt = isLoss ? Math.min(...data.losses.items.map((loss) => loss.at), data.end) : undefined;
    const faults = data.faults.items.some((item) => item.fault)
        ? data.faults.items.filter((item) => item.fault)
        : data.faults.items;
    const at = Math.max(0, failedAt ?? lostAt ?? longestOutage(run)?.from ?? faults[0]?.from ?? 0);
    const before = faults.filter((item) => item.from <= at + (isLoss ? LOSS_LEAD : 0));
    /** @type {Fault | undefined} */
    const fault = before[before.length - 1];
    return { at, failedAt, culprit, fault };
}

/**
 * @param {Run} run
 * @returns {Step[]}
 */
function stepsOf(run) {
    const { at, failedAt, culprit, fault } = focusOf(run);
    const from = fault?.from ?? 0;
    const next = run.data.faults.items.find((item) => item.fault && item.from > Math.max(from, at));
    const lines = run.data.lines.items.filter(
        (line) => line[0] >= from && line[0] <= (failedAt ?? next?.from ?? Infinity),
    );
    const first = (/** @type {string[]} */ kinds) =>
        kinds.map((kind) => lines.find((line) => line[1] === kind)).find(Boolean);
    const reaction = run.data.app
        ? lines.find((line) => run.data.shards.some((name) => line[2].includes(` showed ${name} =`)))
        : first(["promoted", "not-standing", "fenced", "note"]);
    const predecessor = reaction && spanAt(run.states[reaction[3][0]] ?? [], reaction[0] - 1)?.primary;
    const accusation = ` suspected ${nodeName(run, predecessor ?? -1)}:`;
    const detection =
        lines.find((line) => `${line[2]}:`.includes(accusation)) ?? first(["suspected", "failed"]);
    /** @type {Step[]} */
    const steps = [];
    if (fault) {
        steps.push({ at: fault.from, text: fault.text, kind: "injected" });
        for (const line of [detection, reaction]) {
            if (line) steps.push({ at: line[0], text: line[2], kind: "decided" });
        }
    }
    if (culprit?.verdict === "failed") {
        steps.push({ at: failedAt ?? run.data.end, text: `Fails: ${culprit.text}`, kind: "check" });
    }
    if (fault && fault.to > fault.from && fault.to < run.data.end) {
        steps.push({
            at: fault.to,
            text: `The fault ends after ${duration(fault.to - fault.from)}`,
            kind: "phase",
        });
    }
    return steps.sort((a, b) => a.at - b.at);
}

/** @param {Run} run */
function wordsOfFailure(run) {
    const { failedAt, culprit, fault } = focusOf(run);
    const others = run.data.checks.items.filter((check) => check.verdict === "failed").length - 1;
    if (!run.data.formed) return ["The cluster never formed", "So the scenario did not begin."];
    if (!culprit) return ["A node misbehaved", "The list of events below says how."];
    if (culprit.verdict === "undecided") return [`A check could not decide: ${culprit.text}`, culprit.note];
    const when = failedAt === undefined ? "At the end" : `At ${instant(failedAt)}`;
    const since =
        failedAt !== undefined && fault
            ? `${duration(failedAt - fault.from)} after “${fault.text}”, the`
            : "The";
    const more = others > 0 ? `, and so did ${count(others)} more` : "";
    // A short note, such as "3 of 20", cannot be understood without its check.
    const isSentence = culprit.note.split(" ").length > 5 || culprit.note.endsWith("requests failed");
    const headline = `${when}, ${isSentence ? culprit.note : [`“${culprit.text}” fails`, culprit.note].filter(Boolean).join(": ")}`;
    const outage = run.data.outage.down ? ` ${outageWords(run.data.outage)}` : "";
    return [headline, `${since} check “${culprit.text}” failed${more}.${outage}`];
}

/** @param {Run} run */
function wordsOfSuccess(run) {
    const { data } = run;
    const held = data.checks.items.filter((check) => check.verdict === "held" && !check.measure).length;
    const outage = longestOutage(run);
    const sentences = [];
    if (outageWords(data.outage)) {
        sentences.push(outageWords(data.outage));
    } else if (outage) {
        const next = run.services[outage.shard].find((service) => service.from === outage.to);
        const ending = next?.nodes.length
            ? `, and ${nodeName(run, next.nodes[0])} served it ${duration(outage.to - outage.from)} later`
            : "";
        const length = duration(outage.to - outage.from);
        sentences.push(
            data.app
                ? `No node had ${data.shards[outage.shard]} for ${length} from ${instant(outage.from)}.`
                : `Shard ${data.shards[outage.shard]} lost its server at ${instant(outage.from)}${ending}.`,
        );
    }
    const unseen = data.checks.items.filter((check) => check.unseen).length;
    if (unseen > 0) sentences.push(`${plural(unseen, "check")} could not be seen from outside.`);
    if (!data.expects) sentences.push("The file has no expectations of its own.");
    const all =
        data.checks.omitted > 0 ? "No check failed" : `${plural(held, "check")} held, and none failed`;
    return [data.unserved ? `${all}, but ${data.unserved} at the end` : all, sentences.join(" ")];
}

/** @param {Run} run */
function figuresOf(run) {
    const { data } = run;
    const conflicts = unite(run.services.flat().filter((service) => service.kind === "conflict"));
    const split = conflicts.reduce((sum, span) => sum + span.to - span.from, 0);
    const outage = longestOutage(run);
    const intervals = run.resolutions[run.resolutions.length - 1] ?? [];
    const succeeded = intervals.reduce((sum, interval) => sum + interval.succeeded, 0);
    const all = intervals.reduce((sum, interval) => sum + interval.failed, succeeded);
    const unknown = data.keysUnknown > 0 ? `; ${plural(data.keysUnknown, "key")} without owner` : "";
    return [
        split > 0 &&
            figure(
                duration(split),
                `with two ${data.app ? "holders of a value" : "primaries of a shard"}`,
                true,
            ),
        outage &&
            figure(
                duration(outage.to - outage.from),
                data.app ? "longest time without a holder" : "longest outage of a shard",
            ),
        all > 0 && figure(percent(succeeded / all), "of operations succeeded"),
        data.acknowledged > 0 &&
            figure(count(data.lost), `acknowledged writes lost${unknown}`, data.lost > 0),
    ];
}

/**
 * @param {number} time
 * @param {import("./dom.js").Child[]} children
 */
export function linkTo(time, ...children) {
    return html("a", { href: `#t=${time / 1e6}` }, ...children);
}

/** @param {Run} run */
export function summaryOf(run) {
    const { data } = run;
    const [headline, detail] = data.exitCode === 0 ? wordsOfSuccess(run) : wordsOfFailure(run);
    const steps = stepsOf(run).map((step) =>
        html(
            "li",
            step.kind,
            linkTo(step.at, html("time", "", instant(step.at)), " ", html("span", "", step.text)),
        ),
    );
    const top = masthead({
        name: data.variant ? `${data.name}: ${data.variant}` : data.name,
        facts: [
            `${data.live ? "real " : ""}${data.setup.split("\n")[0]}`,
            plural(data.nodes.length, "node"),
            `seed ${data.seed}`,
        ],
        badge: verdictBadge(data.exitCode, data.outage),
        headline,
        detail,
        figures: figuresOf(run),
    });
    if (steps.length > 1)
        top.append(html("ol", { class: "steps", "aria-label": "The main steps" }, ...steps));
    return top;
}
