using Vivim.Actors.Settings;

namespace Vivim.Agents.Grants;

/// <summary>The section <c>mcp</c> of a node's settings. hocon/vivim.conf explains each.</summary>
internal sealed record GrantSettings
{
    /// <summary>Empty if it follows from the address that a caller has used.</summary>
    public required string Url { get; init; }

    /// <summary>Never under tor-only, since a fetch shows the node's address to whoever has named the URL.</summary>
    public required bool ReadsClientDocuments { get; init; }

    public required uint MaxActsPerHour { get; init; }

    public required long MaxDailyBudgetMicros { get; init; }

    public required long ApprovalTimeoutMs { get; init; }

    public required long DelayMs { get; init; }

    /// <exception cref="SettingsException">A setting is invalid.</exception>
    public static GrantSettings From(SettingsReader reader)
    {
        var url = reader.Text("mcp.url");
        if (url.Length > 0 && !(Uri.TryCreate(url, UriKind.Absolute, out var parsed) && parsed.Scheme is "http" or "https"))
        {
            throw reader.Wrong("mcp.url", url, "an address such as https://vivim.example/mcp, or empty");
        }

        return new GrantSettings
        {
            Url = url.Length == 0 && PublicUrl.Read(reader) is { } site ? new Uri(site, "/mcp").AbsoluteUri : url,
            ReadsClientDocuments = reader.Flag("mcp.client-documents")
                && reader.OneOf("peers.privacy", "any", "prefer-tor", "tor-only") != "tor-only",
            MaxActsPerHour = (uint)reader.Number("mcp.max-acts-per-hour", 0, 1_000_000),
            MaxDailyBudgetMicros = reader.DailyBudget("mcp.max-budget"),
            ApprovalTimeoutMs = ReadMilliseconds("mcp.approval-timeout"),
            DelayMs = ReadMilliseconds("mcp.delay"),
        };

        long ReadMilliseconds(string key) =>
            (long)reader.Duration(key, TimeSpan.FromMilliseconds(100), TimeSpan.FromDays(14)).TotalMilliseconds;
    }
}
