// Adapts the search of the Material theme, which reads its settings from window.__search. See search.py.
/* global searchWorkerSource */
window.__search = {
    // The theme would look up "totem.token" as one word, but the index has two.
    transform: (query) => (query.match(/[\p{L}\p{N}_]+/gu) ?? []).join(" "),
};

if (location.protocol === "file:") {
    const index = document.createElement("script");
    index.src = new URL("search_index.js", document.currentScript.src);
    // The theme uses this index instead of fetching one.
    window.__search.index = new Promise((resolve) => index.addEventListener("load", () => resolve(window.__index)));
    document.head.append(index);
}

// Runs in the worker. Its results are lists of sections, one list for each page, and begin with the best match.
function rankUsersPagesFirst() {
    // A match in a heading counts 1,000 times, so a heading of the changelog now equals the text of a user's page.
    const score = ([best]) => best.score * (best.location.startsWith("CHANGELOG") ? 0.001 : 1);
    const post = self.postMessage.bind(self);
    self.postMessage = (message) => {
        message.data?.items?.sort((first, second) => score(second) - score(first));
        post(message);
    };
}

// The search is the theme's only worker.
window.Worker = class extends Worker {
    constructor() {
        const source = [`(${rankUsersPagesFirst})();\n`, searchWorkerSource];
        super(URL.createObjectURL(new Blob(source, { type: "text/javascript" })));
    }
};
