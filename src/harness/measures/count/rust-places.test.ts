import { posix } from "node:path";
import { expect, it } from "vitest";
import { rustPlace } from "./rust-places.js";

const FILES: Readonly<Record<string, string>> = {
  "Cargo.toml": '[package]\nname = "my-words"',
  "src/lib.rs": "mod text;\npub(crate) fn top() {}",
  "src/text.rs": `// fn slot() is hot.
fn slot() {}
impl<'a> Words<'a>
where 'a: 'static,
{
    pub fn of() {}
    fn twice() {}
}
impl Display for Words<'_> {
    fn fmt() {}
    fn twice() {}
}
mod tests {
    fn slot() {}
}`,
  "crates/hash/Cargo.toml": '[package]\nname = "hash"',
  "crates/hash/src/fast/mod.rs": '\npub unsafe extern "C" fn mix() {}',
};

function placeOf(name: string): string | undefined {
  const found = rustPlace(name, (path) => {
    const file = posix.normalize(path);
    return file in FILES ? { file, text: FILES[file]! } : undefined;
  });
  return found && `${found.file}:${found.line}`;
}

it.each([
  ["my_words::top", "src/lib.rs:2"],
  ["my_words::text::slot", "src/text.rs:2"],
  ["my_words::text::slot::{{closure}}", "src/text.rs:2"],
  ["my_words::text::tests::slot", "src/text.rs:14"],
  ["my_words::text::Words<T>::of", "src/text.rs:6"],
  ["<my_words::text::Words as core::fmt::Display>::fmt", "src/text.rs:10"],
  ["hash::fast::mix", "crates/hash/src/fast/mod.rs:2"],
])("finds %s", (name, place) => expect(placeOf(name)).toBe(place));

it.each(["core::text::slot", "my_words::text::Words::twice", "my_words::text::Other::of", "slot"])(
  "gives no place to %s, which is in doubt",
  (name) => expect(placeOf(name)).toBeUndefined(),
);
