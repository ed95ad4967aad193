# Shard nodes. Memory: what chunks take (CHUNK_MEMORY), 11 GiB of heap, and 2 GiB beside them.
# Four of them hold two generations of mainnet twice, at 200 million gas (docs/operating/sizing.md).
apiVersion: v1
kind: Service
metadata: {name: node}
spec:
  clusterIP: None
  # Processes find each other before they are ready.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: node}
  ports:
    - {name: grpc, port: 7200}
    - {name: monitoring, port: 9100}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: node}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: node}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: node}
spec:
  serviceName: node
  replicas: 4
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: node}
  template:
    metadata:
      labels: {app.kubernetes.io/name: node}
    spec:
      # Lookups that run are answered before the node ends.
      terminationGracePeriodSeconds: 90
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: node}
      containers:
        - name: node
          image: morphogen
          args: [node, --config, /settings/node.yaml]
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            # Replicas stand on different machines. Where pods carry their machine's zone as a label, name that instead.
            - name: ZONE
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            - {name: PARTY, value: "0"}
            - {name: DOMAIN, value: party.example}
            - {name: CHUNK_MEMORY, value: 160GiB}
            - {name: ENGINE, value: auto}
          ports:
            - {name: grpc, containerPort: 7200}
            - {name: clients, containerPort: 7443}
            - {name: web, containerPort: 8443}
            - {name: monitoring, containerPort: 9100}
          startupProbe:
            httpGet: {path: /startupz, port: monitoring}
            periodSeconds: 5
            # Half an hour: a node checks the rows on its disk first.
            failureThreshold: 360
          livenessProbe:
            httpGet: {path: /livez, port: monitoring}
            periodSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: monitoring}
            periodSeconds: 5
          resources:
            requests: {cpu: "8", memory: 173Gi}
            limits: {memory: 173Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: settings, mountPath: /settings}
            - {name: certificates, mountPath: /certificates}
            - {name: certificates-clients, mountPath: /certificates-clients}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: settings
          configMap: {name: settings}
        - name: certificates
          secret: {secretName: certificates-node, defaultMode: 0440}
        - name: certificates-clients
          secret: {secretName: certificates-clients, defaultMode: 0440}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 300Gi}
