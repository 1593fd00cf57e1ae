/** Sets up a headless browser that writes only to one folder, and sends every request to the server of its page. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { EngineKind } from "../../../records/wasm/record.js";
import { V8_FLAG } from "./messages.js";

export interface Launch {
  readonly args: readonly string[];
  /** Added to this process's environment. */
  readonly env: NodeJS.ProcessEnv;
  readonly cwd?: string;
}

/** Browsers also keep caches, locks and crash reports outside their profile. */
const FOLDER_VARIABLES = ["HOME", "TMPDIR", "XDG_CACHE_HOME", "XDG_CONFIG_HOME", "XDG_DATA_HOME"];

export function browserLaunch(kind: EngineKind, page: URL, profile: string): Launch {
  const flags = kind === "firefox" ? firefoxFlags(page, profile) : chromiumFlags(page, profile);
  const folders = Object.fromEntries(FOLDER_VARIABLES.map((name) => [name, profile]));
  return {
    args: ["--headless", ...flags, page.href],
    env: { ...folders, MOZ_CRASHREPORTER_DISABLE: "1" },
  };
}

function chromiumFlags({ host, hostname }: URL, profile: string): string[] {
  return [
    `--user-data-dir=${profile}`,
    `--proxy-server=${host}`,
    // Without the first rule, link-local addresses and other local ports would bypass the proxy.
    `--proxy-bypass-list=<-loopback>;${host}`,
    `--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE ${hostname}`,
    `--js-flags=${V8_FLAG}`,
    "--disable-background-networking",
    "--disable-breakpad",
    "--disable-component-update",
    "--disable-extensions",
    "--disable-features=MediaRouter",
    "--disable-gpu",
    "--disable-quic",
    "--disable-sync",
    "--no-first-run",
    "--password-store=basic",
    "--use-mock-keychain",
    // Chromium refuses to start as root with its sandbox.
    ...(process.getuid?.() === 0 ? ["--no-sandbox"] : []),
  ];
}

function firefoxFlags({ hostname, port }: URL, profile: string): string[] {
  const preferences = {
    "network.proxy.type": 1, // Manual proxy settings.
    "network.proxy.http": hostname,
    "network.proxy.http_port": Number(port),
    "network.proxy.ssl": hostname,
    "network.proxy.ssl_port": Number(port),
    "network.proxy.allow_bypass": false,
    "network.proxy.failover_direct": false,
    "network.dns.disabled": true,
    "network.trr.mode": 5, // No DNS over HTTPS.
    "network.captive-portal-service.enabled": false,
    "network.connectivity-service.enabled": false,
    // The rest removes start-up work that would compete with the measurement.
    "app.normandy.enabled": false,
    "browser.aboutwelcome.enabled": false,
    "browser.newtab.preload": false,
    "browser.newtabpage.enabled": false,
    "browser.preonboarding.enabled": false,
    "browser.startup.homepage_override.mstone": "ignore",
    "datareporting.policy.dataSubmissionEnabled": false,
    "dom.ipc.processPrelaunch.enabled": false,
  };
  const lines = Object.entries(preferences).map(
    ([name, value]) => `user_pref("${name}", ${JSON.stringify(value)});\n`,
  );
  writeFileSync(join(profile, "user.js"), lines.join(""));
  return ["--no-remote", "--profile", profile];
}
