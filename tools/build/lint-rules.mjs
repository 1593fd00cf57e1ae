/** Lint rules of this project that oxlint does not have. .oxlintrc.json sets where they apply. */

/**
 * A rule that reports each node that matches a selector.
 * @param {Record<string, string>} messages by selector
 */
const forbid = (messages) => ({
  /** @param {{ report(problem: { node: object; message: string }): void }} context */
  create: (context) =>
    Object.fromEntries(
      Object.entries(messages).map(([selector, message]) => [
        selector,
        (/** @type {object} */ node) => context.report({ node, message }),
      ]),
    ),
});

export default {
  meta: { name: "hearsay" },
  rules: {
    "no-spread-of-literal": forbid({
      "ObjectExpression > SpreadElement > ObjectExpression":
        "Write the properties themselves, one on a line.",
      ":matches(ArrayExpression, CallExpression) > SpreadElement > ArrayExpression":
        "Write the elements themselves.",
    }),
    "no-packed-declaration": forbid({
      "VariableDeclarator[id.type='ArrayPattern'] > ArrayExpression:not(:has(> SpreadElement))":
        "Declare one variable per line.",
      "VariableDeclarator[id.type='ArrayPattern'] > TSAsExpression > ArrayExpression:not(:has(> SpreadElement))":
        "Declare one variable per line.",
    }),
    "no-current-date": forbid({
      "NewExpression[callee.name='Date'][arguments.length=0]": "Pass a clock in.",
    }),
  },
};
