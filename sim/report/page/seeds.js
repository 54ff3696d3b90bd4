// The pages of a sweep and of a comparison. A group is a scenario or a variant with its seeds.
import { causeCard, causeText } from "./causes.js";
import {
    command,
    doubtOf,
    figure,
    folded,
    html,
    mark,
    masthead,
    omitted,
    section,
    svg,
    table,
} from "./dom.js";
import { count, duration, enumerate, plural, quantity } from "./format.js";
import { addressesSection, checkName, outageWords, verdictBadge } from "./harm.js";

const ROWS_SHOWN = 18;
const COLUMNS_MAX = 6;
const IN_COLUMNS = ["failover time", "writes lost"];

/** @param {number[]} values They are in order. */
function median(values) {
    return values[Math.floor((values.length - 1) / 2)];
}

/**
 * @param {Spread} spread
 * @returns {Check["verdict"]}
 */
function verdictOf(spread) {
    return spread.failed > 0
        ? "failed"
        : spread.undecided > 0
          ? "undecided"
          : spread.held > 0
            ? "held"
            : "skipped";
}

/** @param {Spread} spread */
function tallyOf(spread) {
    const bad = spread.failed || spread.undecided;
    return bad > 0 ? ` ${count(bad)} of ${count(spread.held + spread.failed + spread.undecided)}` : "";
}

/** @param {{values: number[], unit: Unit}} spread */
function spreadText({ values, unit }) {
    const [least, most] = [values[0], values[values.length - 1]].map((value) => quantity(value, unit));
    const range = least !== most && html("span", "quiet", ` ${least} to ${most}`);
    return html("span", "value", html("b", "", quantity(median(values), unit)), range);
}

/**
 * Draws the values of a spread as dots, with their median, on an axis from 0 to `most`.
 * @param {Spread} spread
 * @param {number} most
 */
function spreadPlot(spread, most) {
    const { values } = spread;
    const x = (/** @type {number} */ value) => `${(100 * Math.max(value, 0)) / (most || 1)}%`;
    return svg(
        "svg",
        { class: `spread ${verdictOf(spread)}`, "aria-hidden": "true" },
        svg("rect", { class: "bar", y: 4, height: 14, rx: 2, width: x(median(values)) }),
        svg("line", { class: "range", x1: x(values[0]), x2: x(values[values.length - 1]), y1: 11, y2: 11 }),
        ...[...new Set(values)].map((value) => svg("circle", { cx: x(value), cy: 11, r: 3 })),
        svg("line", { class: "middle", x1: x(median(values)), x2: x(median(values)), y1: 2, y2: 20 }),
    );
}

/**
 * The share of failed operations over time: the median seed is solid, and the worst one is pale.
 * @param {Group} group
 */
function successPlot(group) {
    const bars = (/** @type {string} */ name, /** @type {(shares: number[]) => number} */ height) =>
        svg("path", {
            class: name,
            d: group.success
                .map((shares, i) => (shares.length > 0 ? `M${i} 0h1v${height(shares)}h-1z` : ""))
                .join(""),
        });
    const least = Math.min(100, ...group.success.flat());
    return svg(
        "svg",
        {
            class: "success",
            viewBox: `0 0 ${group.success.length} 100`,
            preserveAspectRatio: "none",
            role: "img",
            "aria-label": `At the worst time ${least} % of the operations succeeded`,
        },
        bars("succeeded", () => 100),
        bars("refused pale", (shares) => 100 - shares[0]),
        bars("refused", (shares) => 100 - median(shares)),
        ...group.causes.items
            .flatMap((cause) => cause.times.slice(0, 1))
            .map((time) =>
                svg("path", { class: "failure", d: `M${(time * group.success.length) / group.end} 0v100` }),
            ),
    );
}

/** @param {number} end */
function timeAxis(end) {
    return html(
        "div",
        "axis",
        ...[0, 1, 2, 3, 4, 5].map((fifth) => html("span", "", duration((end * fifth) / 5))),
    );
}

/** @param {Group[]} groups */
function mainCause(groups) {
    /** @type {Cause | undefined} */
    const cause = groups.flatMap((group) => group.causes.items).sort((a, b) => b.count - a.count)[0];
    return cause;
}

/**
 * The badge of several causes says "Down" if one of them does.
 * @param {number} exitCode
 * @param {Group[]} groups
 */
function groupBadge(exitCode, groups) {
    const causes = groups.flatMap((group) => group.causes.items);
    return verdictBadge(exitCode, causes.find((cause) => cause.outage?.down)?.outage);
}

/**
 * Says in how many seeds no failover ended the outage in time. The text is empty if there are none.
 * @param {Group} group
 */
function stallWords({ noFailover, lateFailover, seeds }) {
    const stalled = noFailover + lateFailover;
    const words = lateFailover > 0 ? "no failover during the fault" : "no failover";
    return stalled === 0
        ? ""
        : stalled === seeds
          ? words
          : `${words} in ${count(stalled)} of ${count(seeds)}`;
}

/**
 * @param {number[]} values
 * @param {Unit} unit
 */
function harmText(values, unit) {
    if (values.length === 0) return html("span", "quiet", "–");
    return values.some((value) => value > 0) ? spreadText({ values, unit }) : html("span", "quiet", "none");
}

/**
 * @param {Group} group
 * @param {Cause} cause
 */
function failureWords(group, cause) {
    const broken = group.checks.items
        .filter((spread) => spread.failed > 0)
        .map((spread) => `✗ ${spread.text}`);
    const why = cause.outage?.down
        ? [causeText(cause), cause.outage.reason].filter(Boolean).join("; ")
        : enumerate(broken, 2) || causeText(cause);
    return `${count(group.failed)} of ${plural(group.seeds, "seed")}: ${why}`;
}

/**
 * The name of a group, and those of its measures that have no column.
 * @param {Group} group
 * @param {string} name
 */
function nameCell(group, name) {
    const cause = mainCause([group]);
    const measures = group.checks.items
        .filter(({ measure, values, text }) => measure && values.length > 0 && !IN_COLUMNS.includes(text))
        .slice(0, 2)
        .map((spread) => {
            const value = quantity(median(spread.values), spread.unit);
            return html("span", "", `${checkName(spread, stallWords(group) !== "")}: ${value}`);
        });
    return html(
        "div",
        "name",
        html("b", "", name),
        html("span", "figures-inline", ...measures),
        cause && html("div", "quiet", failureWords(group, cause)),
    );
}

/**
 * One row for each group: its verdict, its main cause, its harm, and how its clients fared.
 * @param {Group[]} groups
 * @param {(group: Group) => string} nameOf
 */
function overviewRows(groups, nameOf) {
    const hasHarm = groups.some((group) => group.outages.length + group.losses.length > 0);
    const titles = [
        "",
        "",
        hasHarm && "time without service",
        hasHarm && "lost writes",
        "operations over time",
    ];
    const rows = groups.flatMap((group, i) => {
        const hasClients = group.success.some((shares) => shares.length > 0);
        const isLast = groups[i + 1]?.end !== group.end;
        const stall = stallWords(group);
        return [
            html("div", "", groupBadge(group.exitCode, [group])),
            nameCell(group, nameOf(group)),
            html(
                "div",
                "outage",
                hasHarm && harmText(group.outages, "ns"),
                stall && html("div", "quiet", stall),
            ),
            html("div", "losses", hasHarm && harmText(group.losses, "count")),
            html(
                "div",
                "",
                hasClients ? successPlot(group) : html("span", "quiet", "no clients"),
                isLast && timeAxis(group.end),
            ),
        ];
    });
    return html("div", "overview", ...titles.map((title) => html("div", "head", title)), ...rows);
}

/**
 * @param {Group[]} groups
 * @param {(group: Group) => string} nameOf
 */
function overview(groups, nameOf) {
    const key = (/** @type {string} */ name, /** @type {string} */ meaning) =>
        html("span", "nowrap", html("i", `swatch ${name}`), meaning);
    const legend = html(
        "p",
        "keys quiet",
        html("span", "", "Numbers are the median and range of the seeds. Operations:"),
        key("succeeded", "succeeded"),
        key("refused", "failed in the median seed"),
        key("refused pale", "in the worst seed"),
        key("failure", "a check fails"),
    );
    return html(
        "div",
        "card",
        folded(groups, ROWS_SHOWN, (part) => overviewRows(part, nameOf)),
        legend,
    );
}

/**
 * @param {Group[]} groups
 * @param {(group: Group) => string} nameOf
 */
function causesSection(groups, nameOf) {
    const causes = groups.flatMap((group) => group.causes.items.map((cause) => ({ cause, group })));
    const cards = causes
        .sort((a, b) => b.cause.count - a.cause.count)
        .map(({ cause, group }) => causeCard(cause, group.seeds, nameOf(group)));
    const missing = groups.reduce((sum, group) => sum + group.causes.omitted, 0);
    return (
        cards.length > 0 &&
        section(
            "Failures by cause",
            folded(cards, ROWS_SHOWN, (part) => html("div", "", ...part)),
            omitted(missing, "causes"),
        )
    );
}

/** @param {Group} group */
function spreadTable(group) {
    const rows = group.checks.items
        .filter((spread) => verdictOf(spread) !== "skipped")
        .sort((a, b) => b.failed - a.failed)
        .map((spread) => [
            !spread.measure && html("span", "nowrap", mark(verdictOf(spread)), tallyOf(spread)),
            checkName(spread, stallWords(group) !== ""),
            spread.values.length > 0 && spreadPlot(spread, Math.max(...spread.values)),
            spread.values.length > 0 && spreadText(spread),
        ]);
    return html(
        "div",
        "",
        table(["", "check", "spread, from 0", "median and range"], rows),
        omitted(group.checks.omitted, "checks"),
    );
}

/**
 * One chart for each number, with a row for each variant on a common axis.
 * @param {Group[]} groups
 * @param {(group: Group) => string} nameOf
 * @param {Spread[]} numbers
 */
function numberCharts(groups, nameOf, numbers) {
    return numbers.map((number) => {
        const { text } = number;
        const name = checkName(number, groups.some(stallWords));
        const spreads = groups.map((group) => group.checks.items.find((spread) => spread.text === text));
        const most = Math.max(0, ...spreads.flatMap((spread) => spread?.values ?? []));
        const rows = spreads.map((spread, i) => [
            html("span", "", nameOf(groups[i])),
            ...(spread?.values.length
                ? [spreadPlot(spread, most), spreadText(spread)]
                : [html("span"), html("span", "quiet", "no value")]),
        ]);
        return html(
            "figure",
            "card",
            html("figcaption", "", name),
            folded(rows, ROWS_SHOWN, (part) => html("div", "variants", ...part.flat())),
        );
    });
}

/**
 * The result of each check in each variant. Many variants are rows, and few are columns.
 * @param {Group[]} groups
 * @param {(group: Group) => string} nameOf
 * @param {string[]} checks
 */
function checkMatrix(groups, nameOf, checks) {
    const cell = (/** @type {Group} */ group, /** @type {string} */ text) => {
        const spread = group.checks.items.find((found) => found.text === text);
        if (!spread) return mark("skipped");
        const value =
            spread.values.length > 0 && html("div", "quiet", quantity(median(spread.values), spread.unit));
        return html("div", "nowrap", mark(verdictOf(spread)), tallyOf(spread), value);
    };
    if (groups.length <= COLUMNS_MAX) {
        return table(
            ["check", ...groups.map(nameOf)],
            checks.map((text) => [text, ...groups.map((group) => cell(group, text))]),
        );
    }
    const row = (/** @type {Group} */ group) => [
        html("span", "nowrap", nameOf(group)),
        ...checks.map((text) => cell(group, text)),
    ];
    return folded(groups, ROWS_SHOWN, (part) => table(["variant", ...checks], part.map(row)));
}

/**
 * @param {Group[]} groups
 * @param {(group: Group) => string} nameOf
 */
function comparisonSections(groups, nameOf) {
    const distinct = (/** @type {Spread[]} */ spreads) => [
        ...new Map(spreads.map((spread) => [spread.text, spread])).values(),
    ];
    const all = groups
        .flatMap((group) => group.checks.items)
        .filter((spread) => verdictOf(spread) !== "skipped");
    const varies = (/** @type {Spread} */ { text }) =>
        new Set(all.flatMap((spread) => (spread.text === text ? spread.values : []))).size > 1;
    const numbers = distinct(
        all.filter((spread) => spread.values.length > 0 && (spread.measure || varies(spread))),
    ).sort((a, b) => Number(b.measure) - Number(a.measure));
    const checks = distinct(all.filter((spread) => !spread.measure)).map((spread) => spread.text);
    const commands = groups.map((group) => group.repeat && command(`${group.repeat} --html run.html`));
    const key = html(
        "p",
        "quiet",
        "The bar ends at the median. Dots are seeds; more than 41 seeds are shown as quantiles.",
    );
    const missing = Math.max(...groups.map((group) => group.checks.omitted));
    return [
        numbers.length > 0 &&
            section("Measured", html("div", "charts", ...numberCharts(groups, nameOf, numbers)), key),
        causesSection(groups, nameOf),
        section(
            "What had to hold",
            html("div", "card", checkMatrix(groups, nameOf, checks)),
            omitted(missing, "checks"),
        ),
        section(
            "See one run",
            html(
                "div",
                "card",
                folded(commands, ROWS_SHOWN, (part) => html("div", "", ...part)),
            ),
        ),
    ];
}

/** @param {Group} group */
function fullName({ name, variant }) {
    return variant ? `${name}: ${variant}` : name;
}

/** @param {Group[]} groups */
function sweepSections(groups) {
    const isSingle = groups.length === 1;
    const nameOf = fullName;
    const tables = groups.map((group) =>
        isSingle
            ? spreadTable(group)
            : html("details", "", html("summary", "", nameOf(group)), spreadTable(group)),
    );
    return [
        causesSection(groups, isSingle ? () => "" : nameOf),
        section("How the clients fared", overview(groups, nameOf)),
        section("What had to hold", html("div", "card", ...tables)),
    ];
}

/**
 * @param {SeedsData} data
 * @param {(group: Group) => string} nameOf
 */
function verdictWords(data, nameOf) {
    const groups = data.groups.items;
    const failing = groups.filter((group) => group.failed > 0);
    const causes = groups.flatMap((group) => group.causes.items).sort((a, b) => b.count - a.count);
    const main =
        causes[0] &&
        `The most common cause: ${causes[0].check && causes[0].note ? `“${causes[0].check}” fails (` : ""}${causeText(causes[0])}${causes[0].check && causes[0].note ? ")" : ""}.`;
    const detail = [main, causes[0]?.outage?.down && outageWords(causes[0].outage), doubtOf(data)]
        .filter(Boolean)
        .join(" ");
    if (data.kind === "sweep") {
        return [
            causes[0]
                ? `${count(data.failed)} of ${plural(data.seeds, "seed")} did not hold`
                : `${plural(data.seeds, "seed")} held, and none failed`,
            detail,
        ];
    }
    const variants = plural(groups.length + data.groups.omitted, "variant");
    return [
        failing.length > 0
            ? `${data.failedGroups} of ${variants} did not hold: ${enumerate(failing.map(nameOf), 4)}`
            : `${variants} held, and none failed`,
        detail,
    ];
}

/**
 * @param {SeedsData} data
 * @param {HTMLElement} page
 */
export function showSeeds(data, page) {
    // Of many groups the reader sees the worst first: those that fail, that lose writes, and whose clients suffer most.
    const harm = (/** @type {Group} */ group) =>
        group.success.reduce(
            (sum, shares) => sum + 100 - (median(shares) ?? 100),
            (group.failed > 0 ? 1e6 : 0) + (group.losses.some((lost) => lost > 0) ? 1e5 : 0),
        );
    const groups = data.groups.items;
    if (groups.length > COLUMNS_MAX) groups.sort((a, b) => harm(b) - harm(a));
    const names = [...new Set(groups.map((group) => group.name))];
    const nameOf = (/** @type {Group} */ group) => (names.length > 1 ? fullName(group) : group.variant);
    const sets = groups[0].sets.filter((set) => groups.every((group) => group.sets.includes(set)));
    const causes = groups.reduce((sum, { causes }) => sum + causes.items.length + causes.omitted, 0);
    const [headline, detail] = verdictWords(data, nameOf);
    const top = masthead({
        name:
            names.length > 1
                ? plural(names.length, "scenario")
                : data.kind === "sweep"
                  ? fullName(groups[0])
                  : names[0],
        facts: [
            data.kind === "sweep" ? "sweep" : "comparison",
            enumerate([...new Set(groups.map((group) => group.server))]),
            names.length > 1 ? "" : groups[0].path,
            sets.map((set) => `--set ${set}`).join(" "),
        ],
        badge: groupBadge(data.exitCode, groups),
        headline,
        detail,
        figures: [
            figure(count(data.seeds - data.failed), "runs held"),
            figure(count(data.failed), "did not hold", data.failed > 0),
            data.kind === "sweep" && causes > 0 && figure(count(causes), causes > 1 ? "causes" : "cause"),
        ],
    });
    const addresses = addressesSection(data.addresses);
    const parts =
        data.kind === "sweep"
            ? [...sweepSections(groups), addresses]
            : [overview(groups, nameOf), addresses, ...comparisonSections(groups, nameOf)];
    page.append(top, html("div", "", ...parts, omitted(data.groups.omitted, "scenarios or variants")));
}
