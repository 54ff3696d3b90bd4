// Makes elements. A string always becomes a text node, so the text of a user can never become markup.

/** @typedef {Node | string | false | undefined} Child */
/** @typedef {Record<string, string | number>} Attributes */

/**
 * @template {Element} Made
 * @param {Made} element
 * @param {string | Attributes} attributes A string is the class.
 * @param {Child[]} children
 */
function fill(element, attributes, children) {
    const named = typeof attributes === "string" ? { class: attributes } : attributes;
    for (const [name, value] of Object.entries(named)) {
        element.setAttribute(name, String(value));
    }
    for (const child of children) {
        if (child) element.append(child);
    }
    return element;
}

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {string | Attributes} attributes
 * @param {Child[]} children
 */
export function html(tag, attributes = "", ...children) {
    return fill(document.createElement(tag), attributes || {}, children);
}

/**
 * @param {keyof SVGElementTagNameMap} tag
 * @param {string | Attributes} attributes
 * @param {Child[]} children
 * @returns {SVGElement}
 */
export function svg(tag, attributes, ...children) {
    return fill(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);
}

/**
 * @param {string} text
 * @param {string} meaning
 * @param {() => void} action
 */
export function button(text, meaning, action) {
    const made = html("button", { type: "button", title: meaning, "aria-label": meaning }, text);
    made.addEventListener("click", action);
    return made;
}

/**
 * @param {string} title
 * @param {Child[]} children
 */
export function section(title, ...children) {
    return html("section", "", html("h2", "", title), ...children);
}

/**
 * @param {string[]} titles
 * @param {Child[][]} rows
 */
export function table(titles, rows) {
    const head = html("tr", "", ...titles.map((title) => html("th", { scope: "col" }, title)));
    const body = rows.map((row) => html("tr", "", ...row.map((cell) => html("td", "", cell))));
    return html("div", "scroll", html("table", "", html("thead", "", head), html("tbody", "", ...body)));
}

/**
 * Shows the first items of a long list, and the others on demand.
 * @template Item
 * @param {Item[]} items
 * @param {number} most
 * @param {(part: Item[]) => Element} show
 */
export function folded(items, most, show) {
    const rest = html("details", "", html("summary", "", `${items.length - most} more`));
    rest.addEventListener("toggle", () => rest.append(show(items.slice(most))), { once: true });
    return html("div", "", show(items.slice(0, most)), items.length > most && rest);
}

/** @param {string} text */
export function command(text) {
    return html("code", "command", text);
}

/**
 * @param {number} count
 * @param {string} things
 */
export function omitted(count, things) {
    return count > 0 && html("p", "quiet", `${count} more ${things} did not fit into this page.`);
}

/** @param {Check["verdict"]} verdict */
export function mark(verdict) {
    const sign = { held: "✓", failed: "✗", undecided: "?", skipped: "–" }[verdict];
    return html("span", { class: `mark ${verdict}`, role: "img", "aria-label": verdict }, sign);
}

/**
 * @param {number} exitCode
 * @param {string} [word]
 */
export function badge(exitCode, word) {
    const words = new Map([
        [0, "Held"],
        [1, "Unsafe"],
        [2, "Undecided"],
        [3, "Late"],
        [130, "Interrupted"],
    ]);
    const tone = exitCode === 0 ? "held" : [2, 130].includes(exitCode) ? "undecided" : "failed";
    return html("span", `badge ${tone}`, word ?? words.get(exitCode) ?? "Error");
}

/**
 * Says why a result of many runs is incomplete, if it is.
 * @param {Page & {missing: string}} data
 */
export function doubtOf({ exitCode, missing }) {
    if (missing) return `The result is incomplete: these parts are missing: ${missing}.`;
    return exitCode > 3 ? "The command did not finish all its work; its messages say why." : "";
}

/**
 * The top of every page: what ran, the verdict and its cause, and a few figures.
 * @param {{name: string, facts: string[], badge: Element, headline: string, detail: string, figures: Child[]}} top
 */
export function masthead(top) {
    const theme = button("◐", "Change between light and dark", () => {
        const { style } = document.documentElement;
        const isDark = style.colorScheme === "" && matchMedia("(prefers-color-scheme: dark)").matches;
        style.colorScheme = isDark || style.colorScheme === "dark" ? "light" : "dark";
    });
    const facts = html("span", "quiet", top.facts.filter(Boolean).join(" · "));
    const words = html("div", "", html("h1", "", top.badge, " ", top.headline), html("p", "", top.detail));
    document.title = `${top.badge.textContent}: ${top.name}`;
    return html(
        "header",
        "",
        html("div", "title", html("div", "", html("strong", "", top.name), " ", facts), theme),
        html("div", "verdict", words, html("div", "figures", ...top.figures)),
    );
}

/**
 * @param {string} value
 * @param {string} meaning
 */
export function figure(value, meaning, isBad = false) {
    return html("div", "figure", html("b", isBad ? "failed" : "", value), " ", html("span", "", meaning));
}
