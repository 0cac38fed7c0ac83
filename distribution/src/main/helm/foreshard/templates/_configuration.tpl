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
{{- if not (or (dig "sidecar" "users" dict $configuration) .Values.sidecar.allowAnonymous) -}}
{{- fail "every pod could read and write all data: add configuration.sidecar.users, or set sidecar.allowAnonymous" -}}
{{- end -}}
{{- with regexFind "\"(password|truststorePassword|token)\":[^{]" (toJson $configuration) -}}
{{- fail (printf "configuration goes into a ConfigMap, so it must not hold a %[1]s: use %[1]sFile, and list its Secret under secrets" (regexFind "\\w+" .)) -}}
{{- end -}}
{{- range regexFindAll "/secrets/[^/\"]+/" (toJson $configuration) -1 -}}
{{- if not (hasKey $.Values.secrets (base .)) -}}
{{- fail (printf "configuration names a file in %s, but secrets does not list %s" . (base .)) -}}
{{- end -}}
{{- end -}}
{{- end -}}
