# docs/containers.md explains how to install and operate this chart.

image:
  # Required: the repository to which you pushed the image of `./dev image`.
  repository: ""
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  # Names of secrets.
  pullSecrets: []

# The number of servers: 1, 3, 5, 7 or 9. Change it with Helm, not with `kubectl scale`.
# After a change, running servers report an outdated --members list until they restart.
replicas: 3

# If you apply the output of `helm template`, set this once the cluster runs. Servers that have all lost their
# volumes then found no empty cluster. `helm install` records that by itself.
founded: false

# Set secretName, certManager.enabled or insecure.
tls:
  # Existing secrets, each with the keys tls.crt, tls.key and ca.crt.
  # The servers' certificate.
  secretName: ""
  # A client certificate with the administer permission, for backups and for lowering `replicas`.
  adminSecretName: ""
  # A client certificate with any permission, for the ServiceMonitor.
  metricsSecretName: ""
  certManager:
    # Let cert-manager issue those three. The accounts are lockd-admin and lockd-metrics.
    enabled: false
    # A CA issuer for this cluster only, such as {name: lockd, kind: Issuer}. Default: create one.
    issuerRef: {}
  # Accept plaintext from unauthenticated clients and servers. With a certificate, accept TLS as well.
  insecure: false

# Kubernetes does not allow changing the size or class of an installed StatefulSet's volumes.
persistence:
  size: 8Gi
  # Default: the cluster's default class.
  storageClass: ""
  # Delete or Retain the volumes of pods that scaling removes. With Delete, scaling to 0 deletes all data.
  whenScaled: Retain

# required: each server needs its own node. preferred: servers share nodes if there are too few.
antiAffinity: required
nodeSelector: {}
tolerations: []
topologySpreadConstraints: []
priorityClassName: ""
podAnnotations: {}

# Of every container. A CPU limit can pause a leader for long enough to cause an election.
resources:
  requests: {cpu: 100m, memory: 128Mi}

# Of every pod. On OpenShift, set the three ids to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}

clusterDomain: cluster.local
# Use "[::]" if pods have IPv6 addresses.
bindAddress: 0.0.0.0
# More flags for lockd, such as [--log-format=json].
extraArgs: []

# Needs the Prometheus Operator.
serviceMonitor:
  enabled: false
  interval: 30s
  # The labels by which your Prometheus selects ServiceMonitors.
  labels: {}

backup:
  enabled: false
  schedule: "17 3 * * *"
  # Required: an existing PersistentVolumeClaim that receives the backups.
  claimName: ""
  # Older backups are deleted.
  keep: 7
