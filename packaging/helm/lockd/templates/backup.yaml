{{- if .Values.backup.enabled }}
{{- $labels := include "lockd.labels" (list . "backup") }}
{{- $secret := include "lockd.secret" (list . "admin") -}}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "lockd.name" . }}-backup
  labels: {{- $labels | nindent 4 }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: 3600
      template:
        metadata:
          labels: {{- $labels | nindent 12 }}
        spec:
          {{- include "lockd.pod" . | nindent 10 }}
          restartPolicy: Never
          containers:
            - name: backup
              {{- include "lockd.container" . | nindent 14 }}
              {{- include "lockd.script" (list . "backup.sh") | nindent 14 }}
              env:
                - {name: NAME, value: {{ include "lockd.name" . }}}
                - {name: KEEP, value: {{ quote .Values.backup.keep }}}
                - {name: TMPDIR, value: /tmp}
                - {name: LOCKD_ENDPOINTS, value: {{ include "lockd.members" . | quote }}}
                {{- if $secret }}
                {{- include "lockd.tlsEnv" . | nindent 16 }}
                {{- end }}
              volumeMounts:
                - {name: backups, mountPath: /backups}
                - {name: tmp, mountPath: /tmp}
                {{- if $secret }}
                - {name: tls, mountPath: /etc/lockd/tls, readOnly: true}
                {{- end }}
          volumes:
            - {name: backups, persistentVolumeClaim: {claimName: {{ quote .Values.backup.claimName }}}}
            - {name: tmp, emptyDir: {}}
            {{- if $secret }}
            - {name: tls, secret: {secretName: {{ quote $secret }}, defaultMode: 288}}  # 0440
            {{- end }}
{{- end }}
