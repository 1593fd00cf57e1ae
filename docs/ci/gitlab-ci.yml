# Written by `hearsay new ci gitlab`. Benchmarks each change against its target branch.
hearsay:
  # Every project has this stage, and GitLab creates no pipeline for it alone. In another stage the job could become
  # the only job of a merge request pipeline, and "Pipelines must succeed" would then ignore your tests.
  stage: .post
  # It does not wait for other jobs.
  needs: []
  image: node:26
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    # For a project that has only branch pipelines.
    - if: >-
        $CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH && $CI_COMMIT_BRANCH != $CI_DEFAULT_BRANCH
        && $CI_COMMIT_REF_PROTECTED != "true"
  interruptible: true
  timeout: 30 minutes
  variables:
    # Both commits are built from this clone.
    GIT_DEPTH: "0"
    HEARSAY_BUDGET: 10m
  before_script:
    - |
      if [ -n "${HEARSAY_GITLAB_TOKEN:-}" ]; then
        echo "This job runs the project's code, which could read the token. Limit HEARSAY_GITLAB_TOKEN to the environment hearsay-comment."
        exit 2
      fi
      if [ -n "${HEARSAY_HISTORY_TOKEN:-}" ]; then
        echo "This job runs the project's code, which could read the token. Limit HEARSAY_HISTORY_TOKEN to the environment hearsay-history."
        exit 2
      fi
    - npm ci
  script:
    - |
      if [ -n "${CI_MERGE_REQUEST_IID:-}" ]; then
        # In a merged results pipeline, HEAD includes newer target branch commits that are not part of the change.
        base="${CI_MERGE_REQUEST_TARGET_BRANCH_SHA:-$CI_MERGE_REQUEST_DIFF_BASE_SHA}"
      else
        git fetch --quiet origin "$CI_DEFAULT_BRANCH"
        base=$(git merge-base FETCH_HEAD HEAD || git rev-parse FETCH_HEAD)
      fi
      if ! git rev-parse --verify --quiet --end-of-options "$base^{commit}" > /dev/null; then
        echo "The base $base is not in this clone: set GIT_DEPTH to 0."
        exit 2
      fi
      npx --no-install hearsay gate --base="$base" --budget="$HEARSAY_BUDGET" --out=hearsay --profile --also usage \
        --markdown=hearsay/comment.md --junit=hearsay/junit.xml \
        --openmetrics=hearsay/metrics.txt --csv=hearsay/rows.csv
  artifacts:
    when: always
    expire_in: 30 days
    paths: ["hearsay/"]
    reports:
      junit: "hearsay/junit.xml"
      # Shown in merge requests by GitLab Premium.
      metrics: "hearsay/metrics.txt"

# This job has a token with write access, so it checks out and installs nothing.
hearsay-comment:
  stage: .post
  needs: [hearsay]
  when: always
  image: node:26
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    # For a project that has only branch pipelines.
    - if: >-
        $CI_PIPELINE_SOURCE == "push" && $CI_COMMIT_BRANCH && $CI_COMMIT_BRANCH != $CI_DEFAULT_BRANCH
        && $CI_COMMIT_REF_PROTECTED != "true"
  interruptible: true
  allow_failure: true
  environment: { name: hearsay-comment, action: prepare }
  cache: []
  before_script: []
  after_script: []
  variables:
    GIT_STRATEGY: empty
  script:
    - |
      if [ -z "${HEARSAY_GITLAB_TOKEN:-}" ]; then
        echo "No note on the merge request: HEARSAY_GITLAB_TOKEN is not set, or is protected."
        exit 0
      fi
      cd "$(mktemp -d)"
      file="$CI_PROJECT_DIR"/hearsay/comment.md
      if [ -f "$file" ] && [ ! -L "$file" ]; then cp "$file" .; fi
      {
        echo '<!-- hearsay: paired measuring -->'
        if [ -s comment.md ]; then
          tail -n +2 comment.md
        else
          printf '\n%s\n' '### ✗ Nothing was measured: see the job log'
        fi
      } > post.md
      node --input-type=module <<'END'
      import { readFileSync } from "node:fs";
      const { env } = process;
      // A branch pipeline lists its merge requests as "group/project!7,group/project!9".
      const [openProject, openNumber] = (env.CI_OPEN_MERGE_REQUESTS ?? "").split(",")[0].split("!");
      const number = env.CI_MERGE_REQUEST_IID || (openProject === env.CI_PROJECT_PATH && openNumber);
      if (!number) process.exit(0);
      async function api(path, method = "GET", body) {
        const headers = { "private-token": env.HEARSAY_GITLAB_TOKEN, "content-type": "application/json" };
        const reply = await fetch(env.CI_API_V4_URL + path, { method, headers, body: body && JSON.stringify({ body }) });
        if (!reply.ok) throw new Error(method + " " + path + " answered " + reply.status);
        return reply.json();
      }
      // GitLab would run a line such as /merge as a quick action.
      const text = readFileSync("post.md", "utf8").replace(/^\//gm, "\\/");
      const marker = text.split("\n")[0];
      const project = env.CI_MERGE_REQUEST_PROJECT_ID || env.CI_PROJECT_ID;
      const request = "/projects/" + project + "/merge_requests/" + number;
      // A merge request with a newer commit is left alone. In a merged results pipeline, CI_COMMIT_SHA is the merge.
      if ((await api(request)).sha !== (env.CI_MERGE_REQUEST_SOURCE_BRANCH_SHA || env.CI_COMMIT_SHA)) process.exit(0);
      const notes = request + "/notes";
      const user = await api("/user");
      let own;
      for (let page = 1; !own; page++) {
        const found = await api(notes + "?per_page=100&page=" + page);
        own = found.find(({ author, body }) => author.id === user.id && body.startsWith(marker));
        if (found.length < 100) break;
      }
      const body = text + "\n[Run and record](" + env.CI_PIPELINE_URL + ")\n";
      await (own ? api(notes + "/" + own.id, "PUT", body) : api(notes, "POST", body));
      END
