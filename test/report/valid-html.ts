import { HtmlValidate } from "html-validate";

/** The first ten different faults of a page's markup, each with its line. */
export async function htmlFaults(html: string): Promise<string[]> {
  const validator = new HtmlValidate({
    extends: ["html-validate:recommended"],
    // These rules concern style, not validity.
    rules: { "no-trailing-whitespace": "off", "long-title": "off" },
  });
  const { results } = await validator.validateString(html);
  const faults = results.flatMap(({ messages }) =>
    messages.map(({ ruleId, line, message }) => `${line}: ${ruleId} ${message}`),
  );
  return [...new Set(faults)].slice(0, 10);
}
