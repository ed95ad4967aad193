# One party; docs/operating/first-party.md explains its options. Put the export or the token into ./input, where user 65532
# can read it, correct the command below, and run:
#
#   docker load -i morphogen-VERSION-image.tar
#   export MORPHOGEN_VERSION=VERSION
#   docker compose -f compose-party.yaml up --detach
#   docker compose -f compose-party.yaml exec party cat /data/morphogen-party/join-token
name: morphogen-party

services:
  party:
    image: morphogen:${MORPHOGEN_VERSION:?set it to the version of the image}
    command:
      - party
      - --domain=pir.a.example
      - --listen=0.0.0.0:8443
      # geth must listen on Docker's bridge, and have this name in --http.vhosts.
      - --ethereum-node=http://host.docker.internal:8545
      # The second party has --join=pir.a.example and --token-file=/input/join-token in place of these two.
      - --state=/input/state.rlp.gz
      - --other=pir.b.example
      # Remove the # to accept the terms of the certificate authority, Let's Encrypt.
      # - --accept-terms
      # A party on several machines (docs/operating/cluster.md) needs these two, with this host's private address.
      # - --member-address=10.0.0.10
      # - --member-nat
    # IPv4 alone: over IPv6, Docker's proxy would hide the clients' addresses from fair queuing.
    ports:
      - "0.0.0.0:443:8443"
      # With --member-nat:
      # - "10.0.0.10:7401:7401"
      # - "10.0.0.10:7404:7404"
      # - "10.0.0.10:7410-7412:7410-7412"
    extra_hosts: ["host.docker.internal:host-gateway"]
    volumes: ["party:/data", "./input:/input:ro"]
    restart: unless-stopped
    init: true
    # Docker's default driver never deletes a log.
    logging: {driver: local}
    # The scan engine is loaded from there.
    tmpfs: ["/tmp:exec,mode=1777"]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    stop_grace_period: 2m

volumes:
  party:
