# The node and the command line. Build from the checkout: docker build -t vivim .
FROM mcr.microsoft.com/dotnet/sdk:11.0 AS build
WORKDIR /src
# The compiler runs once here: to optimize it for later runs would only take time.
ENV DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=3e8 DOTNET_gcServer=0 DOTNET_gcConcurrent=0 DOTNET_EnableWriteXorExecute=0
# Packages change seldom: restored from the project files alone, they stay a layer of their own.
COPY global.json Directory.Build.props Directory.Packages.props .editorconfig ./
COPY tools/build tools/build
COPY Vivim.Protocol/Vivim.Protocol.csproj Vivim.Protocol/
COPY libraries/Vivim.Client/Vivim.Client.csproj libraries/Vivim.Client/
COPY libraries/Vivim.Sqlite/Vivim.Sqlite.csproj libraries/Vivim.Sqlite/
COPY libraries/Vivim.Mls/Vivim.Mls.csproj libraries/Vivim.Mls/
COPY libraries/Vivim.Sync/Vivim.Sync.csproj libraries/Vivim.Sync/
COPY libraries/Vivim.Devices/Vivim.Devices.csproj libraries/Vivim.Devices/
COPY libraries/Vivim.Ledger/Vivim.Ledger.csproj libraries/Vivim.Ledger/
COPY libraries/Vivim.Storage/Vivim.Storage.csproj libraries/Vivim.Storage/
COPY libraries/Vivim.Extensions/Vivim.Extensions.csproj libraries/Vivim.Extensions/
COPY Vivim.Actors/Vivim.Actors.csproj Vivim.Actors/
COPY Vivim.Transport/Vivim.Transport.csproj Vivim.Transport/
COPY Vivim.Chain/Vivim.Chain.csproj Vivim.Chain/
COPY Vivim.Social/Vivim.Social.csproj Vivim.Social/
COPY Vivim.Agents/Vivim.Agents.csproj Vivim.Agents/
COPY Vivim.Gateway/Vivim.Gateway.csproj Vivim.Gateway/
COPY apps/Vivim.Cli/Vivim.Cli.csproj apps/Vivim.Cli/
COPY Vivim.Agents/Ai/EmbeddingModel.targets Vivim.Agents/Ai/
# true adds the host for pbm, which has no authentication. See docker-compose.pbm.yml.
ARG PETABRIDGE_CMD=false
RUN dotnet restore Vivim.Gateway -p:VivimPetabridgeCmd=$PETABRIDGE_CMD && dotnet restore apps/Vivim.Cli
COPY . .
# Analyzers judge the source where it is written and tested; here they would only take time.
RUN dotnet publish Vivim.Gateway --no-restore -o /app -p:UseAppHost=false -p:RunAnalyzers=false \
    -p:VivimPetabridgeCmd=$PETABRIDGE_CMD \
 && dotnet publish apps/Vivim.Cli --no-restore -o /app/cli -p:UseAppHost=false -p:RunAnalyzers=false
# `vivim node` and `vivim config` go straight to the node's own program.
RUN mkdir /data /network /backups /code \
 && printf '%s\n' '#!/bin/sh' \
      '[ "$1" = node ] && shift && exec dotnet /app/Vivim.Gateway.dll "$@"' \
      '[ "$1" = config ] && exec dotnet /app/Vivim.Gateway.dll "$@"' \
      'exec dotnet /app/cli/vivim.dll "$@"' > /vivim \
 && chmod 755 /vivim

FROM mcr.microsoft.com/dotnet/aspnet:11.0
COPY --from=build /vivim /usr/local/bin/vivim
# A named volume mounted here takes over this owner, so that the node may write to it.
COPY --from=build --chown=app:app /data /data
COPY --from=build --chown=app:app /network /network
COPY --from=build --chown=app:app /backups /backups
COPY --from=build --chown=app:app /code /code
# The default place of the backups. A variable would override the directory that a settings file names.
RUN ln -s /backups /data-backups
COPY --from=build /app /app
WORKDIR /app
USER app
# The base image names a port of its own; the node binds those of its settings.
ENV VIVIM_DATA=/data VIVIM_WORKERS_BACKUP_CODE_PATH=/code/backup-code ASPNETCORE_HTTP_PORTS=
EXPOSE 8080 8081
ENTRYPOINT ["dotnet", "Vivim.Gateway.dll"]
