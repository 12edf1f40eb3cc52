# Makes the volume data-lockd-0 the only member of a new cluster. Follow the steps in docs/containers.md.
apiVersion: batch/v1
kind: Job
metadata:
  name: lockd-recover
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
        - name: recover
          image: localhost/lockd:0.8.0
          args: [recover, --data, /var/lib/lockd/data, --yes]
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/lockd}
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: data-lockd-0}}
