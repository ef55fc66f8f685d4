using System.Globalization;
using Vivim.Actors.Settings;

namespace Vivim.Social.LinkCards;

/// <summary>Whether and where the node fetches the cards of links.</summary>
/// <param name="LoopbackPorts">For tests: if there are any, the node reaches these and nothing else.</param>
internal sealed record LinkCardSettings(bool IsOn, IReadOnlyList<int> LoopbackPorts)
{
    /// <exception cref="SettingsException">A value is invalid.</exception>
    public static LinkCardSettings From(SettingsReader reader)
    {
        const string ports = "testing.link-card-ports";

        // A fetch would show the address of a node that hides behind Tor to anybody who posts a link.
        var isHidden = reader.OneOf("peers.privacy", "any", "prefer-tor", "tor-only") == "tor-only";
        return new LinkCardSettings(reader.Flag("feeds.link-cards") && !isHidden, [.. reader.List(ports).Select(ParsePort)]);

        int ParsePort(string text) => ushort.TryParse(text, CultureInfo.InvariantCulture, out var port) && port > 0
            ? port
            : throw reader.Wrong(ports, text, "ports, separated by commas");
    }
}
