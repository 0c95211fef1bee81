# Three servers on one machine. Build the jars as the Containerfile says, and then run:
#   docker compose -f rafty-vertx-examples/compose.yaml up
x-container: &container
  image: rafty-vertx-example:0.2.0-SNAPSHOT
  build:
    context: ..
    dockerfile: rafty-vertx-examples/Containerfile
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-environment: &environment
  RAFTY_PEERS: rafty1:8081,rafty2:8081,rafty3:8081
  RAFTY_SERVER_SECRET_FILE: /secrets/servers
  # for the command rafty
  RAFTY_SECRET_FILE: /secrets/servers

x-server: &server
  <<: *container
  depends_on:
    secret: {condition: service_completed_successfully}
  restart: unless-stopped
  # longer than a server takes to finish its requests and periodic jobs, hand over and close
  stop_grace_period: 40s
  # the heap is half of this
  mem_limit: 2g
  tmpfs: ["/scratch:mode=1777"]
  # for "up --wait" and "ps". Compose restarts no server for being unhealthy, which is right: it may only lack a leader
  healthcheck:
    test: [CMD, curl, -fsS, "http://localhost:8081/health/ready"]
    interval: 5s
    timeout: 3s
    start_period: 2m

services:
  # creates the secret of all servers at the first start, and keeps it afterwards
  secret:
    <<: *container
    network_mode: none
    working_dir: /secrets
    entrypoint:
      - sh
      - -ec
      - |
        [ ! -s servers ] || exit 0
        umask 077
        LC_ALL=C tr -dc 0-9a-f < /dev/urandom | head -c 64 > new
        echo >> new
        mv new servers
    volumes:
      - secrets:/secrets
  rafty1:
    <<: *server
    environment:
      <<: *environment
      RAFTY_ID: "1"
      RAFTY_ADDRESS: rafty1:8081
    ports:
      - "127.0.0.1:8081:8081"
    volumes:
      - data1:/data
      - secrets:/secrets:ro
  rafty2:
    <<: *server
    environment:
      <<: *environment
      RAFTY_ID: "2"
      RAFTY_ADDRESS: rafty2:8081
    ports:
      - "127.0.0.1:8082:8081"
    volumes:
      - data2:/data
      - secrets:/secrets:ro
  rafty3:
    <<: *server
    environment:
      <<: *environment
      RAFTY_ID: "3"
      RAFTY_ADDRESS: rafty3:8081
    ports:
      - "127.0.0.1:8083:8081"
    volumes:
      - data3:/data
      - secrets:/secrets:ro

volumes:
  data1:
  data2:
  data3:
  secrets:
