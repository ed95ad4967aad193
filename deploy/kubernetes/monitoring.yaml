# Has the Prometheus Operator scrape the party, as the job that monitoring/alerts.yaml expects. Prometheus must run in the
# namespace "monitoring" (network.yaml). Without the operator, use monitoring/prometheus.yaml.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {name: party}
spec:
  selector:
    matchExpressions:
      - {key: app.kubernetes.io/name, operator: In, values: [coordinator, node]}
  podMetricsEndpoints:
    - port: monitoring
      interval: 10s
      relabelings: [{action: replace, targetLabel: job, replacement: morphogen-party}]
