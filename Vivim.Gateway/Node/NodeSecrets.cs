using Vivim.Gateway.Configuration;
using Vivim.Storage.Networks;

namespace Vivim.Gateway.Node;

/// <summary>Tells <c>vivim backup export-keys</c> where the node's secrets are.</summary>
internal static class NodeSecrets
{
    private static readonly string[] TlsKeySettings = ["cluster.tls.key", "peers.tls.key"];

    /// <summary>Writes the <see cref="KeyPlaces"/> into the data folder.</summary>
    public static void NotePlaces(NodeSettings settings, ILogger log)
    {
        try
        {
            FindPlaces(settings).Write(settings.Data);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The node works without the note, and the export says what it lacks.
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
