using System.Text.Encodings.Web;
using System.Text.Json;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Chain.Hosting;
using Vivim.Gateway.Clustering;
using Vivim.Gateway.Configuration;
using Vivim.Storage.Networks;

namespace Vivim.Gateway.Init;

/// <summary><c>config check</c> and <c>config show</c>. They write no file and open no connection, so a node may run meanwhile.</summary>
internal static class ConfigCommand
{
    private const string Hidden = "hidden";

    /// <summary>Comments start in this column, unless a setting is longer.</summary>
    private const int SettingWidth = 56;

    /// <summary>Checks what valid settings can still get wrong, and says what a start would do.</summary>
    /// <exception cref="StartException">The cluster's settings are incomplete, or one of its files cannot be used.</exception>
    public static string Check(NodeSettings settings, TimeProvider clock)
    {
        var cluster = settings.Cluster;
        ClusterMembership.RequireWhole(cluster);
        if (File.Exists(settings.Data)) throw new StartException($"{settings.Data} (vivim.data) is a file: name a folder");
        var shared = settings.Reader.Text("network");
        var folder = new OperatorFolder(shared.Length > 0 ? shared : settings.Data);
        var isNew = !File.Exists(folder.Genesis);
        if (isNew && (!cluster.IsAlone || folder.IsForCeremony))
            throw new StartException($"the genesis {folder.Genesis} is missing: run `init`, install a ceremony's genesis, or put it back");
        if (cluster.Tls is { } tls) _ = RemotingTls.Of(tls, cluster.Address.Host, clock);
        if (!cluster.IsAlone) SharedNetwork.RequireFiles(settings.Reader, cluster.HomeOf);

        var place = cluster.IsAlone
            ? "The node runs alone."
            : $"The node {cluster.Name} joins its cluster {(cluster.Tls is null ? "without" : "with")} TLS.";
        var network = isNew
            ? $"{folder.FullPath} has no genesis, so a first start creates a new network."
            : $"Its network is in {folder.FullPath}.";
        return string.Join("\nWarning: ", [$"The settings are valid. {place} {network}", .. settings.ListWarnings()]);
    }

    /// <summary>Lists the effective settings as HOCON, each with its source, which may be an agent.</summary>
    /// <param name="onlyGiven">Whether to omit the defaults.</param>
    public static string Show(SettingsReader reader, bool onlyGiven) =>
        string.Join('\n', TuningFile.Overlay(reader).Where(setting => !onlyGiven || setting.Source is not null).Select(Line));

    private static string Line(EffectiveSetting setting)
    {
        var text = setting.Value is { } value
            ? $"{setting.Key} = \"{JsonEncodedText.Encode(WithoutCredentials(value), JavaScriptEncoder.UnsafeRelaxedJsonEscaping)}\""
            : $"# {setting.Key} is {Hidden}";
        return $"{text,-SettingWidth} # {setting.Source ?? "default"}";
    }

    /// <summary>A URL may carry a password before its host, or a token in its path or query.</summary>
    private static string WithoutCredentials(string value) =>
        Uri.TryCreate(value, UriKind.Absolute, out var url) && url.Scheme is "http" or "https"
            ? $"{url.Scheme}://{(url.UserInfo.Length > 0 ? $"{Hidden}@" : "")}{url.Authority}"
                + (url.PathAndQuery is "/" or "/v1/traces" ? url.PathAndQuery.TrimEnd('/') : $"/{Hidden}")
            : value;
}
