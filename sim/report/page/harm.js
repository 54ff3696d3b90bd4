// The words for an outage, and the addresses of the real nodes. The pages of one run and of many share them.
import { badge, html, omitted, section } from "./dom.js";
import { duration } from "./format.js";

/** @param {string} note */
export function plainNote(note) {
    return note.replace(/(\d+ of \d+) failed$/, "$1 requests failed");
}

/**
 * A cluster that no failover saves is down, not merely late.
 * @param {number} exitCode
 * @param {Outage} [outage]
 */
export function verdictBadge(exitCode, outage) {
    return badge(exitCode, exitCode === 3 && outage?.down ? "Down" : undefined);
}

/**
 * Explains an outage that no failover ended in time. The text is empty for any other.
 * @param {Outage} [outage]
 */
export function outageWords(outage) {
    if (!outage || outage.end === "none" || outage.end === "failover") return "";
    const ending = {
        lateFailover: "and a failover came only after the fault had ended",
        return: "and no failover ended that: its old primary served again",
        endless: "until the end of the run: no failover came",
    }[outage.end];
    const reason = outage.reason && ` ${outage.reason}.`;
    return `A shard had no service for ${duration(outage.length)}, ${ending}.${reason}`;
}

/**
 * The measure “failover time” also counts outages that no failover ended. A page then gives it another name.
 * @param {{text: string, measure: boolean}} check
 * @param {boolean} isStalled
 */
export function checkName({ text, measure }, isStalled) {
    return measure && isStalled ? text.replace(/^failover time/, "time without service") : text;
}

/** @param {List<Address>} addresses */
export function addressesSection(addresses) {
    const items = addresses.items.map(([node, address]) => html("li", "", html("b", "", node), " ", address));
    return (
        items.length > 0 &&
        section("The real nodes", html("ul", "card addresses", ...items), omitted(addresses.omitted, "nodes"))
    );
}
