{{/* Flink limits the name of a cluster to 45 characters. */}}
{{- define "foreshard.name" -}}
{{- .Release.Name | trunc 36 | trimSuffix "-" -}}
{{- end -}}

{{/* The other templates of this file take a dictionary with "root", and "part": init, executor, sidecar or jobs. */}}
{{- define "foreshard.labels" -}}
app.kubernetes.io/name: foreshard
app.kubernetes.io/instance: {{ .root.Release.Name | quote }}
app.kubernetes.io/component: {{ .part }}
{{- end -}}

{{- define "foreshard.metadata" -}}
name: {{ include "foreshard.name" .root }}-{{ .name | default .part }}
namespace: {{ .root.Release.Namespace }}
labels: {{- include "foreshard.labels" . | nindent 2 }}
{{- end -}}

{{/* The checksum replaces the pods when the configuration changes. */}}
{{- define "foreshard.podMetadata" -}}
labels: {{- include "foreshard.labels" . | nindent 2 }}
  {{- with (get .root.Values .part).podLabels }}{{ toYaml . | nindent 2 }}{{ end }}
annotations:
  checksum/configuration: {{ include "foreshard.configuration" .root | sha256sum | quote }}
  {{- with (get .root.Values .part).podAnnotations }}{{ toYaml . | nindent 2 }}{{ end }}
{{- end -}}

{{/* A pod's spec without its containers. */}}
{{- define "foreshard.pod" -}}
{{- $defaults := include "foreshard.podDefaults" . | fromYaml -}}
{{- $given := (get .root.Values .part).pod | default dict -}}
{{- with pick $given "containers" "restartPolicy" "terminationGracePeriodSeconds" -}}
{{- fail (printf "%s.pod cannot set %v, because the chart does" $.part (keys .)) -}}
{{- end -}}
{{- $volumes := dict "volumes" (concat $defaults.volumes ($given.volumes | default list)) -}}
{{- mergeOverwrite $defaults $given $volumes | toYaml -}}
{{- end -}}

{{- define "foreshard.podDefaults" -}}
{{- $isFlink := eq .part "jobs" -}}
{{- $user := ternary 9999 10001 $isFlink -}}
enableServiceLinks: false
automountServiceAccountToken: {{ $isFlink }}
securityContext:
  runAsNonRoot: true
  runAsUser: {{ $user }}
  runAsGroup: {{ $user }}
  fsGroup: {{ $user }}
  seccompProfile: {type: RuntimeDefault}
{{- with .root.Values.images.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . }}
  {{- end }}
{{- end }}
{{- if has .part (list "sidecar" "executor") }}
topologySpreadConstraints:
  - topologyKey: kubernetes.io/hostname
    maxSkew: 1
    whenUnsatisfiable: ScheduleAnyway
    labelSelector:
      matchLabels: {{- include "foreshard.labels" . | nindent 8 }}
{{- end }}
volumes:
  - name: foreshard
    configMap: {name: {{ include "foreshard.name" .root }}-{{ ternary "init" "configuration" (eq .part "init") }}}
  - {name: tmp, emptyDir: {}}
  {{- if $isFlink }}
  - {name: log, emptyDir: {}}
  {{- with .root.Values.jobs.stateClaim }}
  - {name: state, persistentVolumeClaim: {claimName: {{ . }}}}
  {{- end }}
  {{- end }}
  {{- range $name, $parts := .root.Values.secrets }}
  {{- if has $.part $parts }}
  - name: secret-{{ sha256sum $name | trunc 8 }}
    secret: {secretName: {{ quote $name }}, defaultMode: 0440}
  {{- end }}
  {{- end }}
{{- end -}}

{{/* What all containers share. Secrets are mounted as folders, because Kubernetes does not renew a single file. */}}
{{- define "foreshard.container" -}}
{{- $own := get .root.Values .part -}}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- if ne .part "jobs" }}
image: {{ required "images.services is missing: build it from docker/Dockerfile" .root.Values.images.services | quote }}
resources: {{- toYaml $own.resources | nindent 2 }}
{{- end }}
env:
  - {name: FORESHARD_CONFIG, value: /etc/foreshard/foreshard.yaml}
  - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
  {{- with $own.env }}{{ toYaml . | nindent 2 }}{{ end }}
volumeMounts:
  - {name: foreshard, mountPath: /etc/foreshard, readOnly: true}
  - {name: tmp, mountPath: /tmp}
  {{- with $own.volumeMounts }}{{ toYaml . | nindent 2 }}{{ end }}
  {{- if eq .part "jobs" }}
  - {name: log, mountPath: /opt/flink/log}
  {{- if $own.stateClaim }}
  - {name: state, mountPath: /state}
  {{- end }}
  {{- end }}
  {{- range $name, $parts := .root.Values.secrets }}
  {{- if has $.part $parts }}
  - {name: secret-{{ sha256sum $name | trunc 8 }}, mountPath: /secrets/{{ $name }}, readOnly: true}
  {{- end }}
  {{- end }}
{{- end -}}

{{- define "foreshard.probes" -}}
startupProbe: {httpGet: {path: /health, port: metrics}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 90}
livenessProbe: {httpGet: {path: /health, port: metrics}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
readinessProbe: {httpGet: {path: /ready, port: metrics}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 3}
{{- end -}}

{{/* A pod is stopped only when its successor is ready. */}}
{{- define "foreshard.rollout" -}}
replicas: {{ (get .root.Values .part).replicas }}
strategy:
  rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
selector:
  matchLabels: {{- include "foreshard.labels" . | nindent 4 }}
{{- end -}}

{{- define "foreshard.disruptionBudget" -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "foreshard.metadata" . | nindent 2 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- include "foreshard.labels" . | nindent 6 }}
{{- end -}}
