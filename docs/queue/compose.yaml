# A database and two runners on one machine. In a checkout of hearsay, after npm ci:
#   QUEUE_PASSWORD=... docker compose -f docs/queue/compose.yaml up -d
#   PGPASSWORD=... npx hearsay run push --set fanout=1..8 --queue postgres://hearsay@localhost/hearsay
# More runners: docker compose -f docs/queue/compose.yaml up -d --scale runner=4
services:
  database:
    image: postgres:17
    environment:
      POSTGRES_USER: hearsay
      POSTGRES_DB: hearsay
      POSTGRES_PASSWORD: ${QUEUE_PASSWORD:?choose a password}
    ports: ["127.0.0.1:5432:5432"]
    volumes: ["database:/var/lib/postgresql/data"]
    healthcheck:
      test: ["CMD", "pg_isready", "-U", "hearsay"]
      interval: 2s
      retries: 30
  runner:
    image: node:26
    depends_on: { database: { condition: service_healthy } }
    environment:
      PGPASSWORD: ${QUEUE_PASSWORD:?choose a password}
    volumes: ["../..:/hearsay:ro"]
    working_dir: /hearsay
    command: node dist/cli/main.js runner --queue postgres://hearsay@database/hearsay
    restart: on-failure
    deploy: { replicas: 2 }
volumes:
  database:
