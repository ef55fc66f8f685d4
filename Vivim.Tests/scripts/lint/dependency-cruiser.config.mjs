// Forbids import cycles, also those through `import type`, a re-export or `import()`.
/** @type {import("dependency-cruiser").IConfiguration} */
export default {
  forbidden: [{ name: "no-cycle", severity: "error", from: {}, to: { circular: true } }],
  options: {
    tsPreCompilationDeps: true,
    // No cycle leads through packages or generated code, and a fresh clone has neither.
    exclude: { path: ["(^|/)(node_modules|gen)/", "^libraries/typescript/build/"] },
    enhancedResolveOptions: { exportsFields: ["exports"], conditionNames: ["import", "node"] },
    skipAnalysisNotInRules: true,
  },
};
