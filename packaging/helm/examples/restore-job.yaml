# Restores the newest backup to a new volume data-lockd-0. Follow the steps in docs/containers.md.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-lockd-0
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 8Gi}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: lockd-restore
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: restore
          image: localhost/lockd:0.3.0
          env:
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
          command:
            - sh
            - -c
            - >-
              lockd restore "$(ls /backups/lockd/*.backup | tail -n 1)" --data /var/lib/lockd/data
              --listen "lockd-0.lockd-peers.$NAMESPACE.svc.cluster.local:7101"
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/lockd}
            - {name: backups, mountPath: /backups, readOnly: true}
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: data-lockd-0}}
        - {name: backups, persistentVolumeClaim: {claimName: lockd-backups}}
