#!/usr/bin/env bash
# Creates or updates the operator's ClusterRole and binds it to a service account.
set -euo pipefail

usage() {
  cat <<END
Usage: ${0##*/} [options]
Creates the ClusterRole and ClusterRoleBinding of etcd-operator.

  --role-name=NAME          default etcd-operator, or \$ROLE_NAME
  --role-binding-name=NAME  default etcd-operator, or \$ROLE_BINDING_NAME
  --namespace=NAME          where the operator runs; default "default", or \$NAMESPACE
  --service-account=NAME    the operator's service account; default "default", or \$SERVICE_ACCOUNT
  --print                   print the manifests instead of applying them
END
}

role=${ROLE_NAME:-etcd-operator}
binding=${ROLE_BINDING_NAME:-etcd-operator}
namespace=${NAMESPACE:-default}
account=${SERVICE_ACCOUNT:-default}
print=
for argument in "$@"; do
  case $argument in
    --role-name=*) role=${argument#*=} ;;
    --role-binding-name=*) binding=${argument#*=} ;;
    --namespace=*) namespace=${argument#*=} ;;
    --service-account=*) account=${argument#*=} ;;
    --print) print=1 ;;
    -h | --help) usage && exit 0 ;;
    *) echo "unknown argument: $argument" >&2 && usage >&2 && exit 1 ;;
  esac
done
for name in "$role" "$binding" "$namespace" "$account"; do
  [[ $name =~ ^[A-Za-z0-9][A-Za-z0-9:._-]*$ ]] || { echo "\"$name\" is not a valid name" >&2 && exit 1; }
done

render() {
  sed -e "s/<ROLE_NAME>/$role/" -e "s/<ROLE_BINDING_NAME>/$binding/" -e "s/<NAMESPACE>/$namespace/" \
    -e "s/<SERVICE_ACCOUNT>/$account/" "$(dirname "${BASH_SOURCE[0]}")/$1-template.yaml"
}

if [ -n "$print" ]; then
  render cluster-role
  echo ---
  render cluster-role-binding
  exit
fi
echo "Creating role with ROLE_NAME=$role, NAMESPACE=$namespace"
render cluster-role | "${KUBECTL:-kubectl}" apply -f -
echo "Creating role binding with ROLE_NAME=$role, ROLE_BINDING_NAME=$binding, NAMESPACE=$namespace"
# Unlike apply, this keeps the subjects that the binding has for operators in other namespaces.
render cluster-role-binding | "${KUBECTL:-kubectl}" auth reconcile -f -
