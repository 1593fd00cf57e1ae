/** Types of dist/library-ts.js: the TypeScript form of assembly/library.ts. */
export declare const kernels: { bindMemory(buffer: ArrayBufferLike): void };
