# Three lockd servers on one machine. docs/containers.md explains how to use this file.
name: lockd

x-container: &container
  image: ${LOCKD_IMAGE:-localhost/lockd:0.8.0}
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  networks: [lockd]

x-server: &server
  <<: *container
  restart: unless-stopped
  healthcheck:
    # BusyBox would use the proxy of the Docker client even for an address in no_proxy.
    test: [CMD, wget, -Y, "off", -q, -O, /dev/null, "http://127.0.0.1:7180/ready"]
    interval: 2s
    timeout: 3s
    start_period: 1m

x-settings: &settings
  LOCKD_DATA: /var/lib/lockd/data
  LOCKD_MEMBERS: &members lockd1:7101,lockd2:7101,lockd3:7101
  LOCKD_FOUNDED_FILE: /var/lib/lockd-state/founded
  LOCKD_LISTEN: 0.0.0.0:7101
  LOCKD_HTTP: 0.0.0.0:7180
  # Plaintext: everything that can reach the network `lockd` has full access.
  LOCKD_INSECURE: "1"

services:
  lockd1:
    <<: *server
    environment: {<<: *settings, LOCKD_ADVERTISE: "lockd1:7101"}
    volumes: ["lockd1:/var/lib/lockd", "state:/var/lib/lockd-state"]
  lockd2:
    <<: *server
    environment: {<<: *settings, LOCKD_ADVERTISE: "lockd2:7101"}
    volumes: ["lockd2:/var/lib/lockd", "state:/var/lib/lockd-state"]
  lockd3:
    <<: *server
    environment: {<<: *settings, LOCKD_ADVERTISE: "lockd3:7101"}
    volumes: ["lockd3:/var/lib/lockd", "state:/var/lib/lockd-state"]

  # docker compose run --rm lockctl members
  lockctl:
    <<: *container
    profiles: [client]
    entrypoint: [lockctl]
    environment: {LOCKD_ENDPOINTS: *members}

networks:
  lockd: {name: lockd, internal: true}

volumes:
  lockd1:
  lockd2:
  lockd3:
  # While this volume exists, servers that have all lost their data found no other cluster.
  state:
