apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "lockd.name" . }}
  labels: {{- include "lockd.labels" (list . "server") | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "lockd.labels" (list . "server") | nindent 6 }}
