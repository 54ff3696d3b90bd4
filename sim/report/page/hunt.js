// The page of a hunt.
import { causeCard, causeText } from "./causes.js";
import { badge, doubtOf, figure, html, masthead, omitted, section } from "./dom.js";
import { count, plural } from "./format.js";

/**
 * A table of the runs in which two activities overlapped. The tint of a cell is logarithmic.
 * @param {HuntData} data
 */
function coverageTable({ activities, overlaps, runs }) {
    const head = html(
        "tr",
        "",
        html("td"),
        ...activities.map((name, i) => html("th", { scope: "col", title: name }, String(i + 1))),
    );
    const rows = activities.map((name, i) => {
        const cells = overlaps[i].slice(0, i + 1).map((number, k) => {
            const style = `--tint: ${Math.round((100 * Math.log1p(number)) / Math.log1p(Math.max(runs, 1)))}%`;
            const title = i === k ? name : `${name} and ${activities[k]}`;
            return html("td", { style, title, class: number > 0 ? "" : "never" }, count(number));
        });
        return html(
            "tr",
            "",
            html("th", { scope: "row" }, `${name} `, html("span", "quiet", String(i + 1))),
            ...cells,
        );
    });
    return html(
        "div",
        "scroll",
        html("table", "coverage", html("tbody", "", ...rows), html("tfoot", "", head)),
    );
}

/**
 * @param {HuntData} data
 * @param {HTMLElement} page
 */
export function showHunt(data, page) {
    const causes = [...data.causes.items].sort((a, b) => b.count - a.count);
    const pairs = data.overlaps.flatMap((row, i) => row.slice(0, i));
    const next = doubtOf(data) || `The hunt continues with --seed ${data.nextSeed}.`;
    const top = masthead({
        name: data.name,
        facts: ["hunt", data.server],
        badge: badge(data.exitCode),
        headline:
            data.failed > 0
                ? `${count(data.failed)} of ${plural(data.runs, "random run")} failed`
                : `${plural(data.runs, "random run")} held, and none failed`,
        detail: causes[0] ? `The most common cause: ${causeText(causes[0])}. ${next}` : next,
        figures: [
            figure(
                count(causes.length + data.causes.omitted),
                causes.length === 1 ? "cause" : "causes",
                causes.length > 0,
            ),
            !data.app &&
                figure(
                    `${pairs.filter(Boolean).length} of ${pairs.length}`,
                    "pairs of activities overlapped",
                ),
        ],
    });
    const unreached =
        data.unreached.length > 0 &&
        html("p", "quiet", `No node took these decisions: ${data.unreached.join(", ")}.`);
    page.append(top);
    if (causes.length > 0) {
        page.append(
            section(
                "Failures by cause",
                ...causes.map((cause) => causeCard(cause, data.runs)),
                omitted(data.causes.omitted, "causes"),
            ),
        );
    }
    if (data.app) return; // The activities are those of the cache.
    page.append(
        section(
            "Runs in which two activities overlapped",
            html("div", "card", coverageTable(data), unreached),
        ),
    );
}
