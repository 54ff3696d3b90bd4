// The page of one run.
import { button, command, html, mark, omitted, section, table } from "./dom.js";
import { count, instant, quantity } from "./format.js";
import { addressesSection, checkName, outageWords } from "./harm.js";
import { modelOf, nodeName } from "./model.js";
import { eventRow, momentPanel } from "./moment.js";
import { focusOf, linkTo, summaryOf } from "./summary.js";
import { Timeline } from "./timeline.js";

const EVENTS_LISTED = 1000;

/** @param {RunData} data */
function checksSection(data) {
    const order = ["failed", "undecided", "held", "skipped"];
    const rows = data.checks.items
        .filter((check) => check.verdict !== "skipped" || check.unseen)
        .sort((a, b) => order.indexOf(a.verdict) - order.indexOf(b.verdict))
        .map((check) => [
            check.measure ? "" : mark(check.verdict),
            html(
                "div",
                "",
                checkName(check, outageWords(data.outage) !== ""),
                check.verdict !== "held" && html("div", "quiet", check.unseen && "Not checked: ", check.note),
            ),
            check.value !== undefined && html("span", "nowrap", quantity(check.value, check.unit ?? "count")),
            check.verdict === "failed" && check.at !== undefined && linkTo(check.at, instant(check.at)),
        ]);
    const list = table(["", "check", "measured", "failed at"], rows);
    return section("What had to hold", html("div", "card", list), omitted(data.checks.omitted, "checks"));
}

/** @param {RunData} data */
function eventsSection(data) {
    const filter = html("input", {
        type: "search",
        placeholder: "Filter",
        "aria-label": "Filter the events",
    });
    const list = html("ol", "events log");
    const rest = html("p", "quiet");
    const update = () => {
        const lines = data.lines.items.filter((line) =>
            line[2].toLowerCase().includes(filter.value.toLowerCase()),
        );
        list.replaceChildren(...lines.slice(0, EVENTS_LISTED).map(eventRow));
        rest.textContent =
            lines.length > EVENTS_LISTED
                ? `${count(lines.length - EVENTS_LISTED)} more match; use the filter.`
                : "";
    };
    filter.addEventListener("input", update);
    update();
    return section("What happened", html("div", "card", filter, list, rest));
}

/** @param {Run} run */
function lossesSection(run) {
    const { data } = run;
    const rows = data.losses.items.map((loss) => [
        linkTo(loss.at, instant(loss.at)),
        html("code", "", `${loss.operation} ${loss.key}`),
        nodeName(run, loss.node),
        data.ledger && (loss.listed ? "yes" : "no"),
    ]);
    const listed = data.ledger ? `; a loss ledger lists ${count(data.lostInLedger)} of them` : "";
    const words = `${count(data.lost)} of ${count(data.acknowledged)} acknowledged writes are gone${listed}.`;
    const list = html(
        "div",
        "log",
        table(["acknowledged", "write", "by", data.ledger ? "in a ledger" : ""], rows),
    );
    return section(
        "Lost writes",
        html("div", "card", html("p", "", words), list, omitted(data.losses.omitted, "writes")),
    );
}

/** @param {RunData} data */
function aboutSection(data) {
    return section(
        "This run",
        html(
            "div",
            "card",
            html("p", "lines", data.setup.trim()),
            data.source && data.addresses.items.length === 0 && html("p", "", `Source: ${data.source}`),
            html(
                "p",
                "",
                data.live
                    ? "This command runs it again; real processes never repeat a run exactly:"
                    : `This command repeats it exactly, with the digest ${data.digest}:`,
            ),
            command(data.repeat),
            omitted(data.lines.omitted + data.unrecorded, "events"),
            omitted(data.messages.omitted, "messages"),
            omitted(data.faults.omitted, "faults"),
            omitted(data.episodes.omitted, "changes of a shard’s server"),
        ),
    );
}

/**
 * @param {RunData} data
 * @param {HTMLElement} page
 */
export function showRun(data, page) {
    const run = modelOf(data);
    const timeline = new Timeline(run, focusOf(run).at, (time) => panel.show(time));
    const copy = button("Link", "Copy a link to this moment", async () => {
        await navigator.clipboard.writeText(location.href);
        copy.textContent = "Copied";
        setTimeout(() => copy.replaceChildren("Link"), 1500);
    });
    const panel = momentPanel(run, [
        button("←", "Previous event", () => timeline.step(-1)),
        button("→", "Next event", () => timeline.step(1)),
        ...(navigator.clipboard ? [copy] : []),
    ]);
    page.append(
        summaryOf(run),
        html("div", "stage", timeline.element, panel.element),
        addressesSection(data.addresses) || "",
        html("div", "pair", checksSection(data), eventsSection(data)),
        html("div", "pair", data.lost > 0 && lossesSection(run), aboutSection(data)),
    );
    timeline.readAddress();
}
