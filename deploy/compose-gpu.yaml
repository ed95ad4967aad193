# Gives the party of compose-party.yaml all GPUs. The machine needs NVIDIA's driver and its Container Toolkit.
#
#   docker compose -f compose-party.yaml -f compose-gpu.yaml up --detach
#
# A party that has served on the CPU also needs --set=node.engine=cuda in its command; see docs/operating/gpus.md.
services:
  party:
    deploy:
      resources:
        reservations:
          devices:
            - {driver: nvidia, count: all, capabilities: [gpu]}
