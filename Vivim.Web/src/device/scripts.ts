// The page's only Trusted Types policy. It admits the page's own workers, and no HTML.
type PolicyFactory = { createPolicy<Rules>(name: string, rules: Rules): Rules };

const rules = {
  createScriptURL(path: string): string {
    if (!/^\/(offline|assets\/[\w.-]+)\.js$/.test(path)) throw new TypeError(`${path} is no script of this page`);
    return path;
  },
};

const policy = (globalThis as { trustedTypes?: PolicyFactory }).trustedTypes?.createPolicy("vivim", rules) ?? rules;

export const scriptUrl = (path: string): string => policy.createScriptURL(path);
