# Gives each node one GPU, through NVIDIA's device plugin. Add "components: [gpu]" to ../kustomization.yaml.
# CHUNK_MEMORY is for an H200: a card's memory less 2 GiB. To renew two replicas of mainnet without a pause, add a fifth node.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - patch: |
      apiVersion: apps/v1
      kind: StatefulSet
      metadata: {name: node}
      spec:
        template:
          spec:
            tolerations:
              - {key: nvidia.com/gpu, operator: Exists, effect: NoSchedule}
            containers:
              - name: node
                env:
                  - {name: ENGINE, value: cuda}
                  - {name: CHUNK_MEMORY, value: 138GiB}
                resources:
                  requests: {memory: 16Gi}
                  limits: {memory: 16Gi, nvidia.com/gpu: 1}
