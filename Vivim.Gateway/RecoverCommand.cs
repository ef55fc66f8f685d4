using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Chain;
using Vivim.Chain.Hosting;
using Vivim.Chain.Recovery;
using Vivim.Gateway.Clustering;
using Vivim.Gateway.Configuration;
using Vivim.Gateway.Init;
using Vivim.Gateway.Logging;
using Vivim.Gateway.Node;
using Vivim.Protocol.Keys;
using Vivim.Transport;

namespace Vivim.Gateway;

/// <summary>`init --recover-validator`: runs the node's transport and ledger until its keys have signer rows again.</summary>
internal static class RecoverCommand
{
    /// <param name="excluded">The did:keys of other validators whose answers are not awaited.</param>
    /// <returns>The exit code.</returns>
    /// <exception cref="StartException">The recovery has failed or is refused.</exception>
    public static async Task<int> Run(
        NodeSettings settings, IReadOnlyList<Wing> wings, bool acceptsRisk, IEnumerable<string> excluded)
    {
        var options = new RecoveryOptions(acceptsRisk, [.. excluded.Select(ParseKey)]);
        var genesis = SharedNetwork.RequireValidators(settings.Reader);
        if (settings.Database is DatabaseSettings.PostgreSql)
        {
            ClusterMembership.RequireWhole(settings.Cluster);
            NodeConsole.Write(await NetworkInit.PrepareDatabase(settings, genesis, CancellationToken.None));
        }

        // A node's routine lines would bury what the operator has to read.
        var quiet = settings.LogLevel == "INFO" ? settings with { LogLevel = "WARNING" } : settings;
        await using var app = GatewayHost.Build(quiet, wings);
        await using var host = app.Services.GetRequiredService<NodeHost>();
        try
        {
            INodePart[] parts = [new TransportPart(), new SignerRecoveryPart(options, NodeConsole.Write)];
            await host.Node.RunAlone(parts, app.Lifetime.ApplicationStopping);
            return 0;
        }
        catch (OperationCanceledException) when (host.Fault is { } fault)
        {
            throw new StartException(fault);
        }
        finally
        {
            app.Lifetime.StopApplication();
        }
    }

    private static PublicKey ParseKey(string text) => Did.TryParseKey(text, out var key)
        ? key
        : throw new StartException($"'{text}' is not a did:key: `vivim validators list` shows the validators");
}
