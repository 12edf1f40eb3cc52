{{- /* The output of `helm template` has no hooks; see founded.yaml. */ -}}
{{- if .Capabilities.APIVersions.Has "batch/v1/Job" }}
{{- $labels := include "lockd.labels" (list . "scale-down") }}
{{- $secret := include "lockd.secret" (list . "admin") }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "lockd.name" . }}-scale-down
  labels: {{- $labels | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 240
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
    spec:
      {{- include "lockd.pod" . | nindent 6 }}
      restartPolicy: Never
      containers:
        - name: scale-down
          {{- include "lockd.container" . | nindent 10 }}
          {{- include "lockd.script" (list . "scale-down.sh") | nindent 10 }}
          env:
            - {name: NAME, value: {{ include "lockd.name" . }}}
            - {name: DOMAIN, value: {{ include "lockd.domain" . }}}
            - {name: REPLICAS, value: {{ quote .Values.replicas }}}
            - {name: LOCKD_ENDPOINTS, value: {{ include "lockd.members" . | quote }}}
            # Helm changes the ConfigMap only after this hook.
            - name: INSTALLED_MEMBERS
              valueFrom: {configMapKeyRef: {name: {{ include "lockd.name" . }}, key: members, optional: true}}
      {{- if $secret }}
            {{- include "lockd.tlsEnv" . | nindent 12 }}
          volumeMounts:
            - {name: tls, mountPath: /etc/lockd/tls, readOnly: true}
      volumes:
        # The secret does not exist yet in the upgrade that enables cert-manager.
        - {name: tls, secret: {secretName: {{ quote $secret }}, optional: true, defaultMode: 288}}  # 0440
      {{- end }}
{{- end }}
