using System.Globalization;

namespace Vivim.Actors.Settings;

/// <summary>Parses the setting <c>database.host</c>: servers separated by commas, each with an optional port.</summary>
internal static class DatabaseHosts
{
    /// <summary>Returns each server as <c>host:port</c>, or null if the text is malformed.</summary>
    public static List<string>? Parse(string text, int defaultPort)
    {
        var hosts = text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .Select(host => ParseOne(host, defaultPort))
            .ToList();
        if (hosts.Count == 0 || hosts.Contains(null)) return null;
        List<string> distinct = [.. hosts.OfType<string>().Distinct()];
        // A pool names the primary alone, and Npgsql splits no port off a single socket.
        return distinct.Count > 1 && distinct.Exists(IsSocket) ? null : distinct;
    }

    private static string? ParseOne(string host, int defaultPort)
    {
        if (IsSocket(host)) return host.Contains(':', StringComparison.Ordinal) ? host : $"{host}:{defaultPort}";
        if (host.Any(char.IsWhiteSpace) || host.Contains('/', StringComparison.Ordinal)) return null;
        if (host[0] != '[' && host.Count(one => one == ':') > 1) return $"[{host}]:{defaultPort}";
        var colon = host.LastIndexOf(':');
        if (colon <= host.LastIndexOf(']')) return $"{host}:{defaultPort}";
        var hasPort = ushort.TryParse(host.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port);
        return hasPort && port > 0 && colon > 0 ? $"{host[..colon]}:{port}" : null;
    }

    private static bool IsSocket(string host) => host[0] is '/' or '@';
}
