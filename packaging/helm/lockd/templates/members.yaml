{{- /* The list is not part of the pod template, so that scaling restarts no server. */ -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "lockd.name" . }}
  labels: {{- include "lockd.labels" (list . "server") | nindent 4 }}
data:
  members: {{ include "lockd.members" . | quote }}
  founded: kubectl delete configmap -n {{ .Release.Namespace }} {{ include "lockd.name" . }}-founded
