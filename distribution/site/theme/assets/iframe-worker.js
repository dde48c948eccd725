/* global searchSource */

// The theme's only worker is that of the search.
window.Worker = class extends Worker {
  // Browsers start no worker from a file: URL, but they do from a blob. hooks.py writes searchSource.
  constructor() {
    const keepHyphens = "\nlunr.QueryLexer.termSeparator = /\\s/;";
    super(URL.createObjectURL(new Blob([searchSource, keepHyphens], { type: "text/javascript" })));
  }

  // The search would take the dashes of a flag to mean "without this word".
  postMessage(message) {
    const isQuery = typeof message.data === "string";
    super.postMessage(isQuery ? { ...message, data: message.data.replace(/(^|\s)-+/g, "$1") } : message);
  }
};
