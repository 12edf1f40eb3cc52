# Runs a program in one pod at a time. The other pod is a standby.
# Give it no readiness probe: a standby would never be ready, and a rolling update would stall.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: scheduler
spec:
  replicas: 2
  selector:
    matchLabels: {app: scheduler}
  template:
    metadata:
      labels: {app: scheduler}
    spec:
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
        - name: scheduler
          image: busybox  # Your image.
          command: [/opt/lockd/lockctl, elect, scheduler, --]
          args: [sh, -c, 'echo "elected with token $LOCKD_TOKEN"; exec sleep 365d']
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
