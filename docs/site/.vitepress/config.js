/** The configuration of VitePress. scripts/site/main.ts writes the pages and settings.json. */
import { readFileSync } from "node:fs";
import { slug } from "github-slugger";

const { sidebar, ...paths } = JSON.parse(readFileSync(new URL("../dist/settings.json", import.meta.url), "utf8"));

/** Renders each Mermaid code block with the component `Diagram` of theme/index.js. */
function diagrams({ renderer, utils }) {
  const { fence } = renderer.rules;
  renderer.rules.fence = (tokens, index, ...rest) => {
    const { info, content } = tokens[index];
    return info === "mermaid" ? `<Diagram source="${utils.escapeHtml(content)}" />` : fence(tokens, index, ...rest);
  };
}

export default {
  ...paths,
  title: "redis-ha",
  description: "Highly available Redis and Valkey on Kubernetes",
  // The same anchors as on GitHub, so that a link works in both places.
  markdown: { anchor: { slugify: slug }, config: diagrams },
  // Turn off the theme's line height in diagrams. Mermaid sizes its boxes without it, so the labels would not fit.
  head: [["style", {}, ".vp-doc .diagram p { line-height: inherit }"]],
  themeConfig: {
    sidebar,
    search: { provider: "local" },
    nav: [
      { text: "Changelog", link: "/CHANGELOG" },
      { text: "Contributing", link: "/CONTRIBUTING" },
    ],
  },
};
