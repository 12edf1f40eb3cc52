# Restores a backup to a new volume data-lockd-0. Follow the steps in docs/containers.md.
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
          image: localhost/lockd:0.8.0
          env:
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            # A file under /backups/lockd. By default it is the newest, if all backups are of one cluster.
            - {name: BACKUP, value: ""}
            - {name: TMPDIR, value: /tmp}
          command:
            - sh
            - -ec
            - |
              cd /backups/lockd
              if [ -z "$BACKUP" ]; then
                # Releases before 0.4.0 did not file the backups by cluster.
                for file in *.backup */*.backup; do
                  [ -f "$file" ] || continue
                  cluster=$(dirname "$file")
                  [ "$cluster" != . ] || cluster=$(lockd check "$file" | awk '$1 == "cluster" {print $2}')
                  echo "${file##*/} ${cluster:-damaged} $file"
                done | sort | awk '{newest[$2] = $3} END {for (each in newest) print newest[each]}' >/tmp/newest
                if [ "$(wc -l </tmp/newest)" != 1 ]; then
                  for file in $(cat /tmp/newest); do echo "$file:"; lockd check "$file" || true; done
                  echo "the backups are not those of exactly one cluster; set BACKUP to a file listed above" >&2
                  exit 1
                fi
                BACKUP=$(cat /tmp/newest)
              fi
              lockd restore "$BACKUP" --data /var/lib/lockd/data \
                --listen "lockd-0.lockd-peers.$NAMESPACE.svc.cluster.local:7101"
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/lockd}
            - {name: backups, mountPath: /backups, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: data, persistentVolumeClaim: {claimName: data-lockd-0}}
        - {name: backups, persistentVolumeClaim: {claimName: lockd-backups}}
