// The time axis with its lanes. It holds the chosen moment and the window, and keeps both in the address.
import { button, html, svg } from "./dom.js";
import { instant } from "./format.js";
import { isCrowded, lanesOf } from "./lanes.js";
import { unite } from "./model.js";
import { extent, shorten, visible } from "./shapes.js";

const AXIS_HEIGHT = 24;
const WINDOW_LEAST = 200;
const DRAG_LEAST = 5;

/** @param {Frame} frame */
function drawAxis(frame) {
    const least = ((frame.to - frame.from) * 70) / (frame.right - frame.left);
    const power = 10 ** Math.floor(Math.log10(least));
    const step = [1, 2, 5].map((factor) => factor * power).find((size) => size >= least) ?? 10 * power;
    const ticks = [];
    for (let time = Math.ceil(frame.from / step) * step; time <= frame.to; time += step) {
        const x = frame.x(time);
        if (x < frame.right - 20) ticks.push(svg("text", { class: "tick", x, y: 12 }, `${time / 1e6} s`));
        ticks.push(svg("line", { class: "grid", x1: x, x2: x, y1: 18, y2: "100%" }));
    }
    return ticks;
}

/**
 * @param {Lane} lane
 * @param {Frame} frame
 */
function drawHeading(lane, frame) {
    const parts = [svg("text", { class: "heading", x: 0, y: 21 }, lane.label)];
    const legend = (lane.legend ?? []).map(([name, meaning]) => ({
        name,
        meaning,
        width: meaning.length * 6 + 28,
    }));
    let x = frame.right - legend.reduce((sum, item) => sum + item.width, -6);
    for (const { name, meaning, width } of x < lane.label.length * 8 ? [] : legend) {
        const isLine = ["median", "p99"].includes(name);
        const box = { x, y: 13, width: 9, height: 9, rx: name === "dot" ? 5 : 2 };
        parts.push(
            isLine ? svg("path", { class: name, d: `M${x} 18h9` }) : svg("rect", { class: name, ...box }),
        );
        parts.push(svg("text", { class: "legend", x: x + 13, y: 21 }, meaning));
        x += width;
    }
    return parts;
}

export class Timeline {
    /**
     * @param {Run} run
     * @param {number} first The moment that an address without one shows.
     * @param {(time: number) => void} onMoment
     */
    constructor(run, first, onMoment) {
        this.run = run;
        this.first = first;
        this.onMoment = onMoment;
        this.time = first;
        this.window = run.whole;
        this.lanes = lanesOf(run, false);
        this.events = [...new Set(run.data.lines.items.map((line) => line[0]))].filter((at) => at >= 0);
        /** @type {number | undefined} The pointer went down at this x. */
        this.dragFrom = undefined;
        this.selection = svg("rect", { class: "selection", y: AXIS_HEIGHT, height: "100%" });
        this.picture = svg("svg", { "aria-hidden": "true" });
        this.tip = html("div", { class: "tip", hidden: "" });
        this.slider = html(
            "div",
            {
                class: "plot",
                tabindex: 0,
                role: "slider",
                "aria-label": "The moment",
                "aria-describedby": "keys",
                "aria-valuemin": 0,
                "aria-valuemax": run.whole.to / 1e6,
            },
            this.picture,
            this.tip,
        );
        this.element = html(
            "section",
            { class: "card timeline", "aria-label": "Timeline" },
            this.slider,
            this.toolbar(),
        );
        this.listen();
    }

    toolbar() {
        const showAll = html("input", { type: "checkbox" });
        showAll.addEventListener("change", () => {
            this.lanes = lanesOf(this.run, showAll.checked);
            this.draw();
        });
        const help = "Click a moment, or drag to zoom; messages show below 3 s. Keys: ← → + − 0, Shift ← →";
        return html(
            "div",
            "toolbar",
            html("span", { id: "keys", class: "quiet" }, help),
            isCrowded(this.run) && html("label", "", showAll, " all rows"),
            button("+", "Zoom in", () => this.zoom(1 / 3)),
            button("−", "Zoom out", () => this.zoom(3)),
            button("Whole run", "Show the whole run", () => this.show(this.time, this.run.whole)),
        );
    }

    listen() {
        const { slider } = this;
        slider.addEventListener("keydown", (event) => this.onKey(event));
        slider.addEventListener("pointerdown", (event) => {
            this.dragFrom = event.button === 0 ? this.locate(event).x : undefined;
            slider.setPointerCapture(event.pointerId);
        });
        slider.addEventListener("pointermove", (event) => this.onMove(event));
        slider.addEventListener("pointerup", (event) => this.onRelease(event));
        slider.addEventListener("pointercancel", () => this.endDrag());
        slider.addEventListener("pointerleave", () => this.endDrag());
        slider.addEventListener("wheel", (event) => {
            if (!event.ctrlKey) return;
            event.preventDefault();
            this.zoom(Math.exp(event.deltaY / 200), this.timeAt(this.locate(event).x));
        });
        addEventListener("hashchange", () => {
            this.readAddress();
            if (slider.getBoundingClientRect().bottom < 200) this.element.scrollIntoView();
        });
        new ResizeObserver(() => this.draw()).observe(slider);
    }

    /** An address without a window keeps the present one. */
    readAddress() {
        const query = new URLSearchParams(location.hash.slice(1));
        const read = (/** @type {string} */ name, /** @type {number} */ otherwise) => {
            const seconds = Number.parseFloat(query.get(name) ?? "");
            return Number.isFinite(seconds) ? Math.round(seconds * 1e6) : otherwise;
        };
        this.window = this.fit({ from: read("from", this.window.from), to: read("to", this.window.to) });
        this.choose(read("t", this.first));
    }

    /** @param {Span} wanted */
    fit(wanted) {
        const end = this.run.whole.to;
        const length = Math.round(Math.min(Math.max(wanted.to - wanted.from, WINDOW_LEAST), end));
        const from = Math.round(Math.min(Math.max(wanted.from, 0), end - length));
        return { from, to: from + length };
    }

    /**
     * @param {number} time
     * @param {Span} window
     */
    show(time, window) {
        this.time = Math.round(Math.min(Math.max(time, 0), this.run.whole.to));
        this.window = this.fit(window);
        history.replaceState(
            null,
            "",
            `#t=${this.time / 1e6}&from=${this.window.from / 1e6}&to=${this.window.to / 1e6}`,
        );
        this.slider.setAttribute("aria-valuenow", String(this.time / 1e6));
        this.slider.setAttribute("aria-valuetext", instant(this.time));
        this.draw();
        this.onMoment(this.time);
    }

    /**
     * The window follows a moment that lies outside of it.
     * @param {number} time
     */
    choose(time) {
        const { from, to } = this.window;
        const half = (to - from) / 2;
        this.show(time, time >= from && time <= to ? this.window : { from: time - half, to: time + half });
    }

    /** @param {1 | -1} direction */
    step(direction) {
        const ahead = this.events.filter((at) => (at - this.time) * direction > 0);
        this.choose(ahead[direction > 0 ? 0 : ahead.length - 1] ?? this.time);
    }

    /** @param {number} factor */
    zoom(factor, around = this.time) {
        const { from, to } = this.window;
        const fixed = around >= from && around <= to ? around : (from + to) / 2;
        this.show(this.time, { from: fixed + (from - fixed) * factor, to: fixed + (to - fixed) * factor });
    }

    /** @param {1 | -1} direction */
    scroll(direction) {
        const shift = (direction * (this.window.to - this.window.from)) / 4;
        this.show(this.time, { from: this.window.from + shift, to: this.window.to + shift });
    }

    /** @param {KeyboardEvent} event */
    onKey(event) {
        /** @type {Record<string, (() => void) | undefined>} */
        const actions = {
            ArrowLeft: () => (event.shiftKey ? this.scroll(-1) : this.step(-1)),
            ArrowRight: () => (event.shiftKey ? this.scroll(1) : this.step(1)),
            Home: () => this.choose(0),
            End: () => this.choose(this.run.whole.to),
            "+": () => this.zoom(1 / 3),
            "=": () => this.zoom(1 / 3),
            "-": () => this.zoom(3),
            0: () => this.show(this.time, this.run.whole),
        };
        const action = actions[event.key];
        if (!action || event.ctrlKey || event.metaKey || event.altKey) return;
        event.preventDefault();
        action();
    }

    /** @param {MouseEvent} event */
    locate(event) {
        const box = this.slider.getBoundingClientRect();
        return { x: event.clientX - box.left, y: event.clientY - box.top };
    }

    /** @param {number} x */
    timeAt(x) {
        const { from, to, left, right } = this.frame();
        return from + (to - from) * Math.min(Math.max((x - left) / (right - left), 0), 1);
    }

    /** @param {PointerEvent} event */
    onMove(event) {
        const { x, y } = this.locate(event);
        const frame = this.frame();
        let below = y - AXIS_HEIGHT;
        const lane = this.lanes.find(({ height }) => {
            if (below < height) return true;
            below -= height;
            return false;
        });
        const words =
            below < 0 || this.dragFrom !== undefined ? "" : lane?.describe?.(this.timeAt(x), below, frame);
        this.tip.textContent = words ?? "";
        this.tip.hidden = !words;
        this.tip.style.left = `${Math.max(0, Math.min(x + 14, frame.right - this.tip.offsetWidth))}px`;
        this.tip.style.top = `${y + 18}px`;
        if (this.dragFrom !== undefined) {
            this.selection.setAttribute("x", String(Math.min(x, this.dragFrom)));
            this.selection.setAttribute("width", String(Math.abs(x - this.dragFrom)));
        }
    }

    /** @param {PointerEvent} event */
    onRelease(event) {
        const { dragFrom } = this;
        const { x } = this.locate(event);
        this.endDrag();
        if (dragFrom === undefined) return;
        if (Math.abs(x - dragFrom) < DRAG_LEAST) this.choose(this.timeAt(x));
        else
            this.show(this.time, {
                from: this.timeAt(Math.min(x, dragFrom)),
                to: this.timeAt(Math.max(x, dragFrom)),
            });
    }

    endDrag() {
        this.dragFrom = undefined;
        this.tip.hidden = true;
        this.selection.setAttribute("width", "0");
    }

    /** @returns {Frame} */
    frame() {
        const { from, to } = this.window;
        const right = Math.max(this.slider.clientWidth, 200);
        const left = right < 500 ? 78 : 92;
        return { from, to, left, right, x: (time) => left + ((time - from) * (right - left)) / (to - from) };
    }

    /** @param {Frame} frame */
    drawMarkers(frame) {
        const isSeen = (/** @type {number} */ time) => time >= frame.from && time <= frame.to;
        const failures = this.run.data.lines.items.filter(([at, kind]) => kind === "check" && isSeen(at));
        const marker = (/** @type {string} */ name, /** @type {number} */ time) =>
            svg(
                "g",
                { class: name, transform: `translate(${frame.x(time)})` },
                svg("line", { y1: 18, y2: "100%" }),
                svg("path", { d: "M-4 15h8l-4 7z" }),
            );
        return [
            ...failures.map(([at]) => marker("failure", at)),
            ...(isSeen(this.time) ? [marker("cursor", this.time)] : []),
        ];
    }

    draw() {
        const frame = this.frame();
        const faults = visible(unite(this.run.data.faults.items.filter((item) => item.fault)), frame);
        const shades = faults.map((span) =>
            svg("rect", { class: "shade", ...extent(frame, span), y: 20, height: "100%" }),
        );
        let y = AXIS_HEIGHT;
        const lanes = this.lanes.map((lane) => {
            const label = svg(
                "text",
                { class: "label", x: frame.left - 10, y: lane.height / 2 + 4 },
                shorten(lane.label, frame.left - 4),
            );
            const group = svg("g", { transform: `translate(0 ${y})` });
            group.append(...(lane.draw ? [label, ...lane.draw(frame)] : drawHeading(lane, frame)));
            y += lane.height;
            return group;
        });
        this.picture.setAttribute("height", String(y));
        this.picture.replaceChildren(
            ...shades,
            ...drawAxis(frame),
            ...lanes,
            ...this.drawMarkers(frame),
            this.selection,
        );
    }
}
