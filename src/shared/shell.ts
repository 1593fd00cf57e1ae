/** Quotes the arguments of printed commands for the platform's shell, and parses them back. */

/**
 * Quotes one argument for a POSIX shell, or for PowerShell on Windows. cmd.exe also accepts the Windows form, unless
 * the text contains `"`, `$`, a backtick or a variable such as %PATH%, or ends in a backslash.
 */
export function shellWord(text: string, platform: NodeJS.Platform = process.platform): string {
  if (platform !== "win32") {
    return /^[\w@%+=:,./-]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
  }
  // PowerShell reads a comma as a list, and a leading @ as a variable.
  if (/^[\w+=:./\\-]+$/.test(text)) return text;
  return /["$`]|\\$/.test(text) ? `'${text.replaceAll("'", "''")}'` : `"${text}"`;
}

/** One argument: double-quoted, single-quoted (with POSIX or PowerShell escapes), or bare. */
const WORD = /"[^"]*"|(?:'[^']*'(?:\\')?)+|\S+/g;
const POSIX_QUOTED = /^'[^']*'(?:\\''[^']*')*$/;

/** Splits a command line that was quoted with shellWord, for any platform, back into arguments. */
export function shellWords(line: string): string[] {
  return (line.match(WORD) ?? []).map((word) => {
    if (word.startsWith('"')) return word.slice(1, -1);
    if (!word.startsWith("'")) return word;
    const inner = word.slice(1, -1);
    return POSIX_QUOTED.test(word) ? inner.replaceAll("'\\''", "'") : inner.replaceAll("''", "'");
  });
}
