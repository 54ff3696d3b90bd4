// The failures of many runs, grouped by cause.
import { badge, command, html } from "./dom.js";
import { count, instant, plural } from "./format.js";
import { outageWords, plainNote, verdictBadge } from "./harm.js";

/** @param {Cause} cause */
export function causeText(cause) {
    return plainNote(cause.note) || cause.check || "no check names a reason";
}

/**
 * @param {Cause} cause
 * @param {number} runs The number of all runs, of which this cause has a share.
 * @param {string} [origin] The scenario or variant.
 */
export function causeCard(cause, runs, origin) {
    const [earliest, latest] = cause.times.map(instant);
    const when = !earliest
        ? ""
        : latest && latest !== earliest
          ? `, between ${earliest} and ${latest}`
          : `, at ${earliest}`;
    // Causes with the same words differ in the faults that are left after shrinking.
    const timeline = cause.scenario?.match(/^timeline:\n((?: +- .*\n){1,8})(?! +- )/m)?.[1];
    const more = cause.count > cause.seeds.length ? " …" : "";
    const share = html("div", "share", html("i", { style: `width: ${(100 * cause.count) / runs}%` }));
    return html(
        "article",
        "card cause",
        html(
            "div",
            "tally",
            html("b", "", count(cause.count)),
            html("span", "quiet", ` of ${plural(runs, "run")}`),
            share,
        ),
        html(
            "div",
            "",
            html(
                "h3",
                "",
                cause.crashed ? badge(cause.exitCode, "Crashed") : verdictBadge(cause.exitCode, cause.outage),
                " ",
                origin && `${origin}: `,
                cause.check || causeText(cause),
            ),
            cause.check && cause.note && html("p", "", `Seed ${cause.seeds[0]}: ${plainNote(cause.note)}`),
            cause.outage?.down && html("p", "", outageWords(cause.outage)),
            (cause.count > 1 || when || !cause.check) &&
                html(
                    "p",
                    "quiet",
                    `${cause.count > 1 ? "Seeds" : "Seed"} ${cause.seeds.join(", ")}${more}${when}`,
                ),
            timeline && html("pre", "faults", timeline.replace(/^ +- /gm, "")),
            cause.repeat && command(`${cause.repeat} --html run.html`),
            cause.shrink && cause.exitCode !== 2 && command(cause.shrink),
            cause.scenario &&
                html("details", "", html("summary", "", "The scenario"), html("pre", "", cause.scenario)),
        ),
    );
}
