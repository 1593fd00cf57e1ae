/** Types for pgpass 1.0.5. The package has none. */
declare module "pgpass" {
  export default function pgpass(
    login: { host: string; port: number; database: string; user: string },
    done: (password: string | undefined) => void,
  ): void;
}
