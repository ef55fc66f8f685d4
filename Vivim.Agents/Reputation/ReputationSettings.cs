using Vivim.Actors.Settings;
using Vivim.Protocol.Keys;

namespace Vivim.Agents.Reputation;

/// <summary>The section <c>reputation</c> of hocon/vivim.conf.</summary>
/// <param name="Seeds">The accounts that the operator knows to be real.</param>
internal sealed record ReputationSettings(IReadOnlySet<Did> Seeds)
{
    private const string SeedsKey = "reputation.seeds";

    /// <exception cref="SettingsException">A value is invalid.</exception>
    public static ReputationSettings From(SettingsReader reader)
    {
        return new ReputationSettings(reader.List(SeedsKey).Select(ParseSeed).ToHashSet());

        Did ParseSeed(string text) => Did.TryParse(text, out var did) && did.Method == DidMethod.Vivim
            ? did
            : throw reader.Wrong(SeedsKey, text, "did:vivims, separated by commas");
    }
}
