version: v2
inputs:
  - directory: ../../Vivim.Protocol/protos
plugins:
  - local: protoc-gen-es
    out: src/gen
    opt: import_extension=js
