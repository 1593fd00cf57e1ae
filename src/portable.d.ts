/** Declares AssemblyScript's number types, so that TypeScript code can import constants from assembly/runtime. */
declare type u32 = number;
declare type i32 = number;
declare type f64 = number;
