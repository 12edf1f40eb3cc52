{{- $name := include "lockd.name" . }}
{{- $labels := include "lockd.labels" (list . "server") }}
{{- $secret := include "lockd.secret" (list . "server") }}
{{- $scheme := ternary "HTTP" "HTTPS" (empty $secret) -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  serviceName: {{ $name }}-peers
  # A new cluster needs all of its servers before any is ready.
  podManagementPolicy: Parallel
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: {{ .Values.persistence.whenScaled }}
  selector:
    matchLabels: {{- $labels | nindent 6 }}
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      {{- include "lockd.pod" . | nindent 6 }}
      {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector"
        (dict "matchLabels" (fromYaml $labels)) }}
      affinity:
        podAntiAffinity:
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - {{ toJson $term }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm: {{ toJson $term }}
          {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints: {{ toJson . }}
      {{- end }}
      initContainers:
        - name: clear-removed
          {{- include "lockd.container" . | nindent 10 }}
          {{- include "lockd.script" (list . "clear-removed.sh") | nindent 10 }}
          env:
            - {name: LOCKD_DATA, value: /var/lib/lockd/data}
          volumeMounts:
            - {name: data, mountPath: /var/lib/lockd}
      containers:
        - name: lockd
          {{- include "lockd.container" . | nindent 10 }}
          {{- with .Values.extraArgs }}
          args: {{ toJson . }}
          {{- end }}
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: LOCKD_MEMBERS
              valueFrom: {configMapKeyRef: {name: {{ $name }}, key: members}}
            - {name: LOCKD_CLUSTER, value: "{{ .Release.Namespace }}/{{ $name }}"}
            # This is set once founded.yaml has run. The file always exists, because a volume is updated late.
            - name: LOCKD_FOUNDED_FILE
              valueFrom: {configMapKeyRef: {name: {{ $name }}-founded, key: file, optional: true}}
            - {name: LOCKD_DATA, value: /var/lib/lockd/data}
            - {name: LOCKD_ADVERTISE, value: "$(POD_NAME).{{ include "lockd.domain" . }}:7101"}
            - {name: LOCKD_LISTEN, value: "{{ .Values.bindAddress }}:7101"}
            - {name: LOCKD_HTTP, value: "{{ .Values.bindAddress }}:7180"}
            # For lockctl under `kubectl exec`.
            - {name: LOCKD_ENDPOINTS, value: "$(LOCKD_ADVERTISE)"}
            {{- if $secret }}
            {{- include "lockd.tlsEnv" . | nindent 12 }}
            {{- end }}
            {{- if .Values.tls.insecure }}
            - {name: LOCKD_INSECURE, value: "1"}
            {{- end }}
          ports:
            - {name: lockd, containerPort: 7101}
            - {name: http, containerPort: 7180}
          # Loading a large store may take ten minutes.
          startupProbe:
            httpGet: {path: /health, port: http, scheme: {{ $scheme }}}
            periodSeconds: 1
            timeoutSeconds: 3
            failureThreshold: 600
          livenessProbe:
            httpGet: {path: /health, port: http, scheme: {{ $scheme }}}
            periodSeconds: 10
            timeoutSeconds: 3
            failureThreshold: 6
          # An election is too short to take a server out of the Service.
          readinessProbe:
            httpGet: {path: /ready, port: http, scheme: {{ $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 3
          volumeMounts:
            - {name: data, mountPath: /var/lib/lockd}
            - {name: state, mountPath: /etc/lockd/state, readOnly: true}
            {{- if $secret }}
            - {name: tls, mountPath: /etc/lockd/tls, readOnly: true}
            {{- end }}
      volumes:
        - {name: state, configMap: {name: {{ quote $name }} }}
      {{- if $secret }}
        - {name: tls, secret: {secretName: {{ quote $secret }}, defaultMode: 288}}  # 0440
      {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.persistence.size }}}
