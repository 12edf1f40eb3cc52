{{/* The name of the StatefulSet and the clients' Service, and the prefix of all other names. */}}
{{- define "lockd.name" -}}
{{ .Release.Name }}{{ if not (contains "lockd" .Release.Name) }}-lockd{{ end }}
{{- end }}

{{/* The DNS domain of the servers' pods. */}}
{{- define "lockd.domain" -}}
{{ include "lockd.name" . }}-peers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "lockd.members" -}}
{{- range $number := until (int .Values.replicas) -}}
{{ if $number }},{{ end }}{{ include "lockd.name" $ }}-{{ $number }}.{{ include "lockd.domain" $ }}:7101
{{- end }}
{{- end }}

{{/* Takes (list $ COMPONENT). These labels also serve as selectors, so they must never change. */}}
{{- define "lockd.labels" -}}
app.kubernetes.io/name: lockd
app.kubernetes.io/instance: {{ (first .).Release.Name | quote }}
app.kubernetes.io/component: {{ last . }}
{{- end }}

{{/* Takes (list $ USE), where USE is server, admin or metrics. Returns the name of a secret, or "". */}}
{{- define "lockd.secret" -}}
{{- $tls := (first .).Values.tls -}}
{{- if $tls.certManager.enabled -}}
{{ include "lockd.name" (first .) }}-{{ last . }}-tls
{{- else -}}
{{ dict "server" $tls.secretName "admin" $tls.adminSecretName "metrics" $tls.metricsSecretName
  | pluck (last .) | first }}
{{- end }}
{{- end }}

{{/* The fields that all pods share. */}}
{{- define "lockd.pod" -}}
automountServiceAccountToken: false
{{- /* A Service named lockd would otherwise add variables that start with LOCKD_. */}}
enableServiceLinks: false
securityContext: {{ toJson .Values.podSecurityContext }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- range $field := list "nodeSelector" "tolerations" "priorityClassName" }}
{{- with get $.Values $field }}
{{ $field }}: {{ toJson . }}
{{- end }}
{{- end }}
{{- end }}

{{/* The fields that all containers share. */}}
{{- define "lockd.container" -}}
image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
resources: {{ toJson (.Values.resources | default dict) }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: {drop: [ALL]}
{{- end }}

{{/* Takes (list $ FILE). Kubernetes would expand $(NAME) in a command, and turns $$ into $. */}}
{{- define "lockd.script" -}}
command:
  - sh
  - -c
  - |
    {{- (first .).Files.Get (print "scripts/" (last .)) | replace "$(" "$$(" | trim | nindent 4 }}
{{- end }}

{{/* lockd and lockctl take their credentials from the same variables. */}}
{{- define "lockd.tlsEnv" -}}
- {name: LOCKD_CERT, value: /etc/lockd/tls/tls.crt}
- {name: LOCKD_KEY, value: /etc/lockd/tls/tls.key}
- {name: LOCKD_CA, value: /etc/lockd/tls/ca.crt}
{{- end }}
