{{- if .Values.tls.certManager.enabled }}
{{- $name := include "lockd.name" . }}
{{- $labels := include "lockd.labels" (list . "tls") }}
{{- $issuer := .Values.tls.certManager.issuerRef | default (dict "name" $name) }}
{{- if not .Values.tls.certManager.issuerRef }}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}-self-signed
  labels: {{- $labels | nindent 4 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-ca
  labels: {{- $labels | nindent 4 }}
spec:
  secretName: {{ $name }}-ca
  isCA: true
  commonName: {{ $name }} CA
  duration: 87600h
  # A renewal keeps the key, so that the certificates that it has signed stay valid.
  privateKey: {algorithm: ECDSA, size: 256, rotationPolicy: Never}
  issuerRef: {name: {{ $name }}-self-signed}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  ca: {secretName: {{ $name }}-ca}
{{- end }}
{{- range $use := list "server" "admin" "metrics" }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: {{ $name }}-{{ $use }}
  labels: {{- $labels | nindent 4 }}
spec:
  secretName: {{ include "lockd.secret" (list $ $use) }}
  privateKey: {algorithm: ECDSA, size: 256}
  issuerRef: {{ toJson $issuer }}
  {{- if eq $use "server" }}
  commonName: {{ $name }}
  dnsNames:
    - {{ $name }}
    - {{ $name }}.{{ $.Release.Namespace }}.svc
    - {{ $name }}.{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}
    - "*.{{ include "lockd.domain" $ }}"
  usages: [digital signature, server auth, client auth]
  {{- else }}
  commonName: lockd-{{ $use }}
  usages: [digital signature, client auth]
  {{- end }}
{{- end }}
{{- end }}
