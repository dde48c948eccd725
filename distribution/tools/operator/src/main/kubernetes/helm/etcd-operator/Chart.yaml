apiVersion: v2
name: etcd-operator
description: Runs, backs up and restores Quoin and etcd clusters
type: application
version: ${project.version}
appVersion: "${project.version}"
kubeVersion: ">=1.25.0-0"
