{{/* The regions of etcd and Kafka, as a JSON list. */}}
{{- define "foreshard.controlPlane" -}}
{{- $regions := .Values.configuration.regions | default (list "") -}}
{{- dig "controlPlane" "regions" list .Values.configuration | default (slice $regions 0 1) | toJson -}}
{{- end -}}

{{/* Not empty in the one region that runs init and the jobs. */}}
{{- define "foreshard.isFirstRegion" -}}
{{- if eq .Values.region (include "foreshard.controlPlane" . | fromJsonArray | first) }}true{{ end -}}
{{- end -}}

{{/* foreshard.yaml: the user's configuration, with the addresses and ports that the pods have. */}}
{{- define "foreshard.configuration" -}}
{{- $sidecar := dict "bindAddress" "0.0.0.0" "port" 6400 "forwardingPort" 6480 "metricsAddress" "0.0.0.0" "metricsPort" 9400 -}}
{{- $_ := set $sidecar "drainDelay" (printf "%ds" (int .Values.sidecar.drainDelaySeconds)) -}}
{{- $own := dict "sidecars" dict "executor" (dict "bindAddress" "0.0.0.0" "port" 8090) -}}
{{- if .Values.sidecar.allowAnonymous -}}
{{- $_ := set $own "sidecar" (dict "allowAnonymous" true) -}}
{{- end -}}
{{- range .Values.configuration.regions -}}
{{- $_ := set $own.sidecars . (deepCopy $sidecar) -}}
{{- end -}}
{{- mergeOverwrite (deepCopy .Values.configuration) $own | toYaml -}}
{{- end -}}

{{/* Refuses values that would not work, or would not be safe. */}}
{{- define "foreshard.check" -}}
{{- $configuration := .Values.configuration -}}
{{- if not (has .Values.region ($configuration.regions | default list)) -}}
{{- fail (printf "region is %q: expected one of configuration.regions %v" .Values.region ($configuration.regions | default list)) -}}
{{- end -}}
{{- range include "foreshard.controlPlane" . | fromJsonArray -}}
{{- if not (has . $configuration.regions) -}}
{{- fail (printf "configuration.controlPlane.regions has %q: expected one of configuration.regions %v" . $configuration.regions) -}}
{{- end -}}
{{- end -}}
{{- $installed := lookup "v1" "ConfigMap" .Release.Namespace (printf "%s-configuration" (include "foreshard.name" .)) | dig "data" "region" .Values.region -}}
{{- if ne $installed .Values.region -}}
{{- fail (printf "this release serves %s and cannot become %s: is --kube-context right?" $installed .Values.region) -}}
{{- end -}}
{{- if and .Values.jobs.enabled (hasPrefix "file:" .Values.jobs.stateDirectory) (not (or .Values.jobs.stateClaim .Values.jobs.volumeMounts)) -}}
{{- fail "jobs.stateDirectory is a local folder, which the pods do not share: set jobs.stateClaim" -}}
{{- end -}}
{{- if not (or (dig "sidecar" "users" dict $configuration) .Values.sidecar.allowAnonymous) -}}
{{- fail "every pod could read and write all data: add configuration.sidecar.users, or set sidecar.allowAnonymous" -}}
{{- end -}}
{{- with regexFind "\"(password|truststorePassword|token)\":[^{]" (toJson $configuration) -}}
{{- fail (printf "configuration goes into a ConfigMap, so it must not hold a %[1]s: use %[1]sFile, and list its Secret under secrets" (regexFind "\\w+" .)) -}}
{{- end -}}
{{- include "foreshard.checkSecrets" . -}}
{{- end -}}

{{/* A job that lacks a file would wait for it, and Helm would report success. */}}
{{- define "foreshard.checkSecrets" -}}
{{- $sections := dict
    "init" (list "kafka" "etcd" "partitions" "caches")
    "executor" (list "kafka" "etcd" "partitions" "caches" "console")
    "sidecar" (list "kafka" "etcd" "partitions" "sidecar")
    "jobs" (list "kafka") -}}
{{- range $part, $names := $sections -}}
{{- $own := get $.Values $part -}}
{{- range $section := ternary $names list (dig "enabled" true $own) -}}
{{- $options := omit (get $.Values.configuration $section | default dict) (ternary "" "schemaRegistryFile" (eq $part "jobs")) -}}
{{- range regexFindAll "[\":]/secrets/[^/\"]+/" (toJson $options) -1 -}}
{{- if not (has $part (get $.Values.secrets (base .) | default list)) -}}
{{- fail (printf "configuration.%s names a file of the Secret %s, but secrets does not list %[2]s for %s" $section (base .) $part) -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
