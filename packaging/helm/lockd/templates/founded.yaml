{{- /*
Records outside the volumes that the cluster exists. Helm creates the ConfigMap after the Job. The output of
`helm template` is applied at once, so it has the ConfigMap only if the user says so. Only a Kubernetes API
reports kinds among the capabilities.
*/ -}}
{{- $name := include "lockd.name" . }}
{{- $labels := include "lockd.labels" (list . "founded") }}
{{- $secret := include "lockd.secret" (list . "server") }}
{{- $isRecorded := lookup "v1" "ConfigMap" .Release.Namespace (print $name "-founded") }}
{{- $awaits := and (not .Values.founded) (.Capabilities.APIVersions.Has "batch/v1/Job") }}
{{- if and $awaits (not $isRecorded) }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-founded
  labels: {{- $labels | nindent 4 }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
    spec:
      {{- include "lockd.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: await-cluster
          {{- include "lockd.container" . | nindent 10 }}
          {{- include "lockd.script" (list . "await-cluster.sh") | nindent 10 }}
          env:
            - {name: LOCKD_ENDPOINTS, value: {{ include "lockd.members" . | quote }}}
      {{- if $secret }}
            - {name: LOCKD_CA, value: /etc/lockd/tls/ca.crt}
          volumeMounts:
            - {name: tls, mountPath: /etc/lockd/tls, readOnly: true}
      volumes:
        - name: tls
          secret: {secretName: {{ quote $secret }}, items: [{key: ca.crt, path: ca.crt}], defaultMode: 288}  # 0440
      {{- end }}
{{- end }}
{{- if and (or $awaits .Values.founded) (not $isRecorded) }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}-founded
  labels: {{- $labels | nindent 4 }}
  {{- if .Capabilities.APIVersions.Has "batch/v1/Job" }}
  annotations:
    helm.sh/hook: post-install,post-upgrade
    helm.sh/hook-weight: "1"
  {{- end }}
data:
  file: /etc/lockd/state/founded
{{- end }}
