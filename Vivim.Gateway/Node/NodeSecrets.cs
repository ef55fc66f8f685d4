using Vivim.Actors.Settings;
using Vivim.Ai.Secrets;
using Vivim.Gateway.Configuration;
using Vivim.Protocol.Errors;
using Vivim.Storage.Backups;
using Vivim.Storage.Networks;

namespace Vivim.Gateway.Node;

/// <summary>Prepares a data folder so that <c>vivim backup export-keys</c> misses no secret.</summary>
internal static class NodeSecrets
{
    private static readonly string[] TlsKeySettings = ["cluster.tls.key", "peers.tls.key"];

    /// <summary>Whether a node with its own databases has neither run nor been restored, and so has sealed nothing.</summary>
    public static bool IsFirstStart(NodeSettings settings) => settings.Database is DatabaseSettings.Sqlite
        && !File.Exists(Path.Combine(settings.Data, BackupFolder.Chain))
        && !File.Exists(Path.Combine(settings.Data, "ai.db"));

    /// <summary>Notes where the secrets are. A first start makes the master key, which an early export would lack.</summary>
    public static void Prepare(NodeSettings settings, bool isFirstStart, ILogger log)
    {
        try
        {
            FindPlaces(settings).Write(settings.Data);
            if (isFirstStart) new MasterKeys(settings.Reader).CreateIfNone();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CallRefusedException)
        {
            // The node works without either, and the export says what it lacks.
            log.LogWarning("an export of the keys may be incomplete: {Reason}", e.Message);
        }
    }

    private static KeyPlaces FindPlaces(NodeSettings settings)
    {
        var reader = settings.Reader;
        var elsewhere = reader.Effective
            .Where(setting => setting is { Value: null, Source: not null })
            .ToDictionary(secret => secret.Key, secret => secret.Source!);
        foreach (var key in TlsKeySettings.Where(key => reader.Text(key).Length > 0))
        {
            elsewhere[$"vivim.{key}"] = reader.Text(key);
        }

        return new KeyPlaces(
            settings.Cluster.IsAlone ? null : settings.Cluster.Name,
            reader.Text("network") is { Length: > 0 } network ? Path.GetFullPath(network) : null,
            elsewhere);
    }
}
