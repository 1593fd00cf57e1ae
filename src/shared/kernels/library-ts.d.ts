/** Types of dist/library-ts.js: the TypeScript form of assembly/library.ts. */
export function bindMemory(buffer: ArrayBufferLike): void;
