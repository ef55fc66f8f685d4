#!/bin/sh
# Generates the stubs into the folders google and vivim, beside this file.
set -eu
cd "$(dirname "$0")"
protos=../../Vivim.Protocol/protos
set -- -I $protos --python_out=. --pyi_out=. --grpc_python_out=. $protos/google/*/*.proto $protos/vivim/v1/*.proto

if plugin=$(command -v grpc_python_plugin); then
  protoc --plugin=protoc-gen-grpc_python="$plugin" "$@"
else
  python3 -m grpc_tools.protoc "$@"
fi
