using System.Net;
using Vivim.Actors.Settings;

namespace Vivim.Gateway.Configuration;

/// <summary>What callers may occupy of the node.</summary>
internal sealed record LimitSettings
{
    /// <summary>Connections at once, of both ports.</summary>
    public required int MaxConnections { get; init; }

    /// <summary>Calls and streams under way at once, over all connections.</summary>
    public required int MaxCalls { get; init; }

    /// <summary>Calls and streams under way at once on one HTTP/2 connection.</summary>
    public required int MaxStreamsPerConnection { get; init; }

    /// <summary>Bytes that calls and answers under way may occupy.</summary>
    public required long MaxBytesInFlight { get; init; }

    /// <summary>Bytes that are read from one address in a second.</summary>
    public required long BytesPerSecond { get; init; }

    /// <summary>Bytes of files that one address may upload and download in a second.</summary>
    public required long ContentBytesPerSecond { get; init; }

    /// <summary>Bytes that the buffers of uploads and downloads may occupy.</summary>
    public required long MaxContentBytesInFlight { get; init; }

    /// <summary>Bytes that the requests of the OpenAI routes may occupy.</summary>
    public required long MaxAiBytesInFlight { get; init; }

    /// <summary>Calls of one person or address in a second.</summary>
    public required int CallsPerSecond { get; init; }

    /// <summary>Bytes of one request message.</summary>
    public required int MaxMessageBytes { get; init; }

    /// <summary>How long a new connection may take to make its first call.</summary>
    public required TimeSpan FirstCallWithin { get; init; }

    /// <summary>How long a write may wait for its caller to read.</summary>
    public required TimeSpan StalledAfter { get; init; }

    /// <summary>The reverse proxies whose X-Forwarded-For names the caller.</summary>
    public required IReadOnlyList<IPNetwork> TrustedProxies { get; init; }

    /// <exception cref="SettingsException">A value is not possible.</exception>
    public static LimitSettings From(SettingsReader reader) => new()
    {
        MaxConnections = (int)reader.Number("limits.max-connections", 16, 100_000),
        MaxCalls = (int)reader.Number("limits.max-calls", 16, 100_000),
        MaxStreamsPerConnection = (int)reader.Number("limits.max-streams-per-connection", 1, 10_000),
        MaxBytesInFlight = reader.Bytes("limits.max-bytes-in-flight", 4 << 20, 64L << 30),
        BytesPerSecond = reader.Bytes("limits.bytes-per-second", 1 << 20, 64L << 30),
        ContentBytesPerSecond = reader.Bytes("limits.content-bytes-per-second", 1 << 20, 64L << 30),
        MaxContentBytesInFlight = reader.Bytes("limits.max-content-bytes-in-flight", 32 << 20, 64L << 30),
        MaxAiBytesInFlight = reader.Bytes("limits.max-ai-bytes-in-flight", 64 << 20, 64L << 30),
        CallsPerSecond = (int)reader.Number("limits.calls-per-second", 1, 10_000_000),
        MaxMessageBytes = (int)reader.Bytes("limits.max-message-bytes", 65_536, 64 << 20),
        FirstCallWithin = reader.Duration("limits.first-call-within", TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(10)),
        StalledAfter = reader.Duration("limits.stalled-after", TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(10)),
        TrustedProxies = reader.Networks("limits.trusted-proxies"),
    };
}
