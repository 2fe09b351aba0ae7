/** Keeps the parts of @kubernetes/client-node that kube/kubeconfig.ts never calls out of the bundle. */
import type { Plugin } from "esbuild";

/**
 * What the library's config.js imports for its generated API client (20 MB), and for the auth-providers, which
 * kube/kubeconfig.ts refuses. The server would hold their text in memory.
 */
const UNUSED = /^(\.\/gen\/index\.js|undici|openid-client|jsonpath-plus|rfc4648)$/;

/** An esbuild plugin that replaces these modules with empty ones. */
export const onlyKubeconfigInBundle: Plugin = {
  name: "client-node",
  setup: ({ onResolve, onLoad }) => {
    onResolve({ filter: UNUSED }, ({ path, importer }) =>
      /@kubernetes[\\/]client-node[\\/]/.test(importer) ? { path, namespace: "unused" } : undefined,
    );
    onLoad({ filter: /./, namespace: "unused" }, () => ({ contents: "module.exports = {};" }));
  },
};
