using System.Net;
using Vivim.Actors.Settings;

namespace Vivim.Chain.Trust.Domains;

/// <summary>The section <c>domains</c> of hocon/vivim.conf.</summary>
/// <param name="Resolvers">Empty for those of the operating system.</param>
internal sealed record DomainSettings(IReadOnlyList<IPEndPoint> Resolvers, TimeSpan Interval, TimeSpan Timeout)
{
    private const string ResolversKey = "domains.resolvers";
    private const int DnsPort = 53;
    private const int MaxResolvers = 4;

    /// <summary>Why this cluster asks no resolver, or null if it does.</summary>
    public string? WhyOff { get; private init; }

    /// <exception cref="SettingsException">A value is invalid.</exception>
    public static DomainSettings From(SettingsReader reader)
    {
        var resolvers = reader.List(ResolversKey).Select(ParseResolver).ToList();
        if (resolvers.Count > MaxResolvers)
        {
            throw reader.Wrong(ResolversKey, reader.Text(ResolversKey), $"at most {MaxResolvers} resolvers");
        }

        // A claimant runs the domain's name server, and would learn from a query where a hidden validator is.
        var isHidden = reader.OneOf("peers.privacy", "any", "prefer-tor", "tor-only") == "tor-only"
            && resolvers.Count == 0;
        return new DomainSettings(
            resolvers,
            reader.Duration("domains.recheck-interval", TimeSpan.FromMilliseconds(100), TimeSpan.FromDays(7)),
            reader.Duration("domains.timeout", TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(30)))
        {
            WhyOff = !reader.Flag("domains.check") ? "domains.check is false"
                : isHidden ? $"peers.privacy is tor-only, and {ResolversKey} names no resolver"
                : null,
        };

        IPEndPoint ParseResolver(string text)
        {
            if (!IPEndPoint.TryParse(text, out var server))
            {
                throw reader.Wrong(ResolversKey, text, "IP addresses with optional ports, separated by commas");
            }

            return server.Port == 0 ? new IPEndPoint(server.Address, DnsPort) : server;
        }
    }

    public DomainLookup CreateLookup(TimeProvider clock) => new(
        Resolvers.Count == 0
            ? [new TxtResolver(server: null, Timeout)]
            : [.. Resolvers.Select(one => new TxtResolver(one, Timeout))],
        TimeSpan.FromMilliseconds(Math.Min(DomainCore.MinPauseMs, Interval.TotalMilliseconds)),
        clock);
}
