{{- /* Refuses combinations of values. values.schema.json checks each value on its own. */ -}}
{{- $tls := .Values.tls }}
{{- $name := include "lockd.name" . }}
{{- if not .Values.image.repository }}
{{- fail "image.repository is not set; push the image of `./dev image` to a registry and name it there" }}
{{- end }}
{{- if not (regexMatch "^[a-z]([a-z0-9-]{0,43}[a-z0-9])?$" $name) }}
{{- fail (printf "cannot name a Service and its pods '%s'; %s" $name
  "choose a release name of at most 39 characters that starts with a letter and has no dots") }}
{{- end }}
{{- if not (or $tls.secretName $tls.certManager.enabled $tls.insecure) }}
{{- fail "TLS is not configured; set tls.secretName, tls.certManager.enabled=true or tls.insecure=true" }}
{{- end }}
{{- if and $tls.certManager.enabled (or $tls.secretName $tls.adminSecretName $tls.metricsSecretName) }}
{{- fail "tls.certManager.enabled creates all secrets; unset it, or unset the secret names under tls" }}
{{- end }}
{{- with $tls.certManager.issuerRef }}
{{- if not (and .name $tls.certManager.enabled) }}
{{- fail "tls.certManager.issuerRef needs a name and tls.certManager.enabled=true" }}
{{- end }}
{{- end }}
{{- if and (or $tls.adminSecretName $tls.metricsSecretName) (not $tls.secretName) }}
{{- fail "tls.adminSecretName and tls.metricsSecretName need tls.secretName, the servers' certificate" }}
{{- end }}
{{- if and .Values.backup.enabled (not .Values.backup.claimName) }}
{{- fail "backup.enabled needs backup.claimName, an existing PersistentVolumeClaim" }}
{{- end }}
{{- if and .Values.backup.enabled $tls.secretName (not $tls.adminSecretName) }}
{{- fail "backup.enabled needs tls.adminSecretName, a client certificate with the administer permission" }}
{{- end }}
{{- if and .Values.serviceMonitor.enabled $tls.secretName (not $tls.metricsSecretName) }}
{{- fail "serviceMonitor.enabled needs tls.metricsSecretName, a client certificate with any permission" }}
{{- end }}
{{- range .Values.extraArgs }}
{{- if regexMatch "^--(bootstrap|join|members|data|listen|advertise|http)(=|$)" . }}
{{- fail (printf "extraArgs has %s, but the chart sets the start mode, directory and ports; remove it" .) }}
{{- end }}
{{- end }}
