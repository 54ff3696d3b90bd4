// Reads the data of the page, and shows it.
import { html } from "./dom.js";
import { showHunt } from "./hunt.js";
import { showRun } from "./run.js";
import { showSeeds } from "./seeds.js";

/** @type {RunData | SeedsData | HuntData} */
const pageData = JSON.parse(document.getElementById("data")?.textContent ?? "");
const main = html("main");

document.body.append(main, html("footer", "quiet", `Orrery ${pageData.version}`));
if (pageData.kind === "run") showRun(pageData, main);
else if (pageData.kind === "hunt") showHunt(pageData, main);
else showSeeds(pageData, main);
