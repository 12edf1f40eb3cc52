{{- if .Values.serviceMonitor.enabled }}
{{- $name := include "lockd.name" . }}
{{- $labels := include "lockd.labels" (list . "metrics") | fromYaml -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  labels: {{- merge (deepCopy .Values.serviceMonitor.labels) $labels | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "lockd.labels" (list . "peers") | nindent 6 }}
  endpoints:
    - port: http
      interval: {{ .Values.serviceMonitor.interval }}
      # The alerts expect one job for each cluster.
      relabelings:
        - {action: replace, targetLabel: job, replacement: {{ .Release.Namespace }}/{{ $name }}}
      {{- with include "lockd.secret" (list . "metrics") }}
      scheme: https
      tlsConfig:
        serverName: {{ $name }}.{{ $.Release.Namespace }}.svc
        ca: {secret: {name: {{ quote . }}, key: ca.crt}}
        cert: {secret: {name: {{ quote . }}, key: tls.crt}}
        keySecret: {name: {{ quote . }}, key: tls.key}
      {{- end }}
{{- end }}
