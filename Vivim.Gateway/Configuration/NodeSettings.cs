using System.Net;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Protocol.Input;

namespace Vivim.Gateway.Configuration;

/// <summary>The settings of a node's host, checked. hocon/vivim.conf documents each.</summary>
internal sealed record NodeSettings
{
    /// <summary>All settings, for the parts to read their own.</summary>
    public required SettingsReader Reader { get; init; }

    /// <summary>The parts that have accepted these settings.</summary>
    public required IReadOnlyList<INodePart> Parts { get; init; }

    public required string Data { get; init; }

    public required ClusterSettings Cluster { get; init; }

    public required DatabaseSettings Database { get; init; }

    public required string LogLevel { get; init; }

    public required LogSettings Logging { get; init; }

    public required TelemetrySettings Telemetry { get; init; }

    public required HostPort Http { get; init; }

    public required HostPort Grpc { get; init; }

    /// <summary>Where Petabridge.Cmd listens, in a build that has it.</summary>
    public required HostPort Pbm { get; init; }

    /// <summary>What callers may occupy.</summary>
    public required LimitSettings Limits { get; init; }

    /// <summary>Supervision events that the node keeps.</summary>
    public required int KeepSupervision { get; init; }

    /// <summary>How many of the workers' loops work at the same time.</summary>
    public required int MaxBusyLoops { get; init; }

    /// <summary>Who may administer, beside the holder of the node's own operator key.</summary>
    public required OperatorList Operators { get; init; }

    /// <summary>Host names by which operators reach this node, beside those that it knows itself.</summary>
    public required IReadOnlyList<string> Names { get; init; }

    /// <summary>Where people reach this operator, or null if that is not set.</summary>
    public required Uri? Site { get; init; }

    /// <summary>The origins whose pages may call whatever the node's own may, as browsers spell them.</summary>
    public required IReadOnlyList<string> AllowedOrigins { get; init; }

    /// <summary>The clock is ahead by this much: for tests of clock skew.</summary>
    public required TimeSpan ClockOffset { get; init; }

    /// <summary>Lists the settings that are valid, but that the operator should change.</summary>
    public IEnumerable<string> ListWarnings()
    {
        foreach (var warning in Reader.Warnings) yield return warning;
#if !PETABRIDGE_CMD
        if (Reader.Effective.Any(setting => setting is { Key: "vivim.pbm.host" or "vivim.pbm.port", Source: not null }))
            yield return "vivim.pbm has no effect, because this build lacks Petabridge.Cmd: see docs/operations/cluster.md";
#endif
    }

    /// <summary>Merges the defaults of the node and its parts with what the operator has given, and reads the result.</summary>
    /// <exception cref="SettingsException">A key is unknown, or a value invalid.</exception>
    public static NodeSettings Read(
        IReadOnlyList<INodePart> parts,
        string? file,
        IReadOnlyDictionary<string, string> environment,
        IReadOnlyDictionary<string, string> commandLine)
    {
        var reference = Path.Combine(AppContext.BaseDirectory, "hocon", "vivim.conf");
        var defaults = parts.Select(part => part.Declaration.Defaults).OfType<string>();
        return From(new SettingsReader(reference, file, environment, commandLine, defaults), parts);
    }

    /// <summary>Reads the settings out of a merged configuration, and has the parts check their own.</summary>
    /// <exception cref="SettingsException">
    /// A value is invalid, alone or in combination with another. The message names the key and the allowed values.
    /// </exception>
    public static NodeSettings From(SettingsReader reader, IEnumerable<INodePart> parts)
    {
        var insecureBind = reader.Flag("insecure-bind");
        var data = reader.Text("data") is { Length: > 0 } folder ? folder : throw reader.Wrong("data", "", "a folder");
        var database = DatabaseSettings.From(reader);
        var site = PublicUrl.Read(reader);
        var settings = new NodeSettings
        {
            Reader = reader,
            Parts = [.. parts],
            Data = data,
            Cluster = ClusterSettings.From(reader, database),
            Database = database,
            LogLevel = reader.OneOf("log-level", "DEBUG", "INFO", "WARNING", "ERROR"),
            Logging = LogSettings.From(reader),
            Telemetry = TelemetrySettings.From(reader),
            Http = ReadEndpoint(reader, "http", insecureBind),
            Grpc = ReadEndpoint(reader, "grpc", insecureBind),
            Pbm = ReadEndpoint(reader, "pbm", insecureBind),
            Limits = LimitSettings.From(reader),
            MaxBusyLoops = (int)reader.Number("loops.max-busy", 1, 1_000),
            KeepSupervision = (int)reader.Number("supervision.keep-events", 16, 100_000),
            Operators = OperatorList.TryParse(reader.ListText("operators"), out var operators)
                ? operators
                : throw reader.Wrong("operators", reader.Text("operators"), "did:keys (Ed25519), separated by commas, or nothing"),
            Names = [.. reader.List("names").Select(name => ReadName(reader, name)).Union(site is null ? [] : [site.IdnHost])],
            Site = site,
            AllowedOrigins = [.. reader.List("http.allowed-origins").Select(origin => ReadOrigin(reader, origin))],
            ClockOffset = reader.Duration("testing.clock-offset", TimeSpan.Zero, TimeSpan.FromDays(7)),
        };
        settings.CheckPairs();
        foreach (var part in settings.Parts) part.CheckSettings(reader);
        return settings;
    }

    private static string ReadName(SettingsReader reader, string name) =>
        HostName.ToAscii(name) is { } ascii && Uri.CheckHostName(ascii) != UriHostNameType.Unknown
            ? ascii
            : throw reader.Wrong(
                "names", name, "host names or addresses without a port, separated by commas, or nothing");

    private static string ReadOrigin(SettingsReader reader, string origin) =>
        PublicUrl.ParseOrigin(origin)?.GetLeftPart(UriPartial.Authority)
        ?? throw reader.Wrong(
            "http.allowed-origins", origin, "URLs without a path or a wildcard, such as https://app.example, or nothing");

    private static HostPort ReadEndpoint(SettingsReader reader, string section, bool insecureBind)
    {
        var host = reader.Text($"{section}.host");
        if (!IPAddress.TryParse(host, out var address)) throw reader.Wrong($"{section}.host", host, "an IP address, e.g. 127.0.0.1");
        if (!IPAddress.IsLoopback(address) && !insecureBind)
            throw reader.Wrong($"{section}.host", host, "a loopback address; set vivim.insecure-bind = true to serve plain text beyond it");
        return new HostPort(host, (int)reader.Number($"{section}.port", 0, 65_535));
    }

    private void CheckPairs()
    {
        const string ownPort = "each needs a port of its own: change one, or set it to 0 for a free port where that is allowed";
        var remoting = new HostPort(Cluster.BindHost, Cluster.Address.Port);
        Reader.RequireTogether("http.port", "grpc.port", !Collide(Http, Grpc), ownPort);
        Reader.RequireTogether("cluster.port", "http.port", Cluster.IsAlone || !Collide(remoting, Http), ownPort);
        Reader.RequireTogether("cluster.port", "grpc.port", Cluster.IsAlone || !Collide(remoting, Grpc), ownPort);
        Reader.RequireTogether(
            "limits.max-message-bytes",
            "limits.max-bytes-in-flight",
            Limits.MaxMessageBytes * 4L <= Limits.MaxBytesInFlight,
            "the largest message that is allowed would find no room: make the second at least four times the first");
    }

    private static bool Collide(HostPort first, HostPort second) =>
        first.Port != 0 && first.Port == second.Port
        && (first.Host == second.Host || IsEverywhere(first.Host) || IsEverywhere(second.Host));

    private static bool IsEverywhere(string host) =>
        IPAddress.TryParse(host, out var address) && (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any));
}
