# Runs a job once a day, even if Kubernetes starts it twice or several clusters have this CronJob.
# Give `lockctl once` the CronJob's schedule and zone. A zone other than UTC needs tzdata in your image.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: report
spec:
  schedule: "15 3 * * *"
  timeZone: Etc/UTC
  jobTemplate:
    spec:
      template:
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 65532
            fsGroup: 65532
            seccompProfile: {type: RuntimeDefault}
          initContainers:
            - name: copy-lockctl
              image: localhost/lockd:0.8.0
              command: [cp, /usr/bin/lockctl, /opt/lockd/]
              securityContext: &restricted
                readOnlyRootFilesystem: true
                allowPrivilegeEscalation: false
                capabilities: {drop: [ALL]}
              volumeMounts:
                - {name: lockctl, mountPath: /opt/lockd}
          containers:
            - name: report
              image: busybox  # Your image.
              command: [/opt/lockd/lockctl, once, --every, "15 3 * * *", --zone, UTC, report, --]
              args: [sh, -c, 'echo "report for $LOCKD_PERIOD from $HOSTNAME"']
              env:
                - {name: LOCKD_ENDPOINTS, value: lockd}
                - {name: LOCKD_CERT, value: /etc/lockd/tls/tls.crt}
                - {name: LOCKD_KEY, value: /etc/lockd/tls/tls.key}
                - {name: LOCKD_CA, value: /etc/lockd/tls/ca.crt}
              securityContext: *restricted
              volumeMounts:
                - {name: lockctl, mountPath: /opt/lockd, readOnly: true}
                - {name: tls, mountPath: /etc/lockd/tls, readOnly: true}
          volumes:
            - {name: lockctl, emptyDir: {}}
            - {name: tls, secret: {secretName: app-tls, defaultMode: 288}}  # 0440
