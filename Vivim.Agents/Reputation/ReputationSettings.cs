using Vivim.Actors.Settings;
using Vivim.Chain.Trust.Scores;
using Vivim.Protocol.Keys;

namespace Vivim.Agents.Reputation;

/// <summary>The section <c>reputation</c> of hocon/vivim.conf.</summary>
/// <param name="Seeds">The accounts that the operator knows to be real.</param>
/// <param name="Budget">For the search for rings.</param>
internal sealed record ReputationSettings(IReadOnlySet<Did> Seeds, GraphBudget Budget)
{
    private const string SeedsKey = "reputation.seeds";

    /// <exception cref="SettingsException">A value is invalid.</exception>
    public static ReputationSettings From(SettingsReader reader)
    {
        return new ReputationSettings(reader.List(SeedsKey).Select(ParseSeed).ToHashSet(), GraphBudget.From(reader));

        Did ParseSeed(string text) => Did.TryParse(text, out var did) && did.Method == DidMethod.Vivim
            ? did
            : throw reader.Wrong(SeedsKey, text, "did:vivims, separated by commas");
    }
}
