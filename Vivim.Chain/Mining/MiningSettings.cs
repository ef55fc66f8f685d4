using Vivim.Actors.Settings;
using Vivim.Protocol.Keys;

namespace Vivim.Chain.Mining;

/// <summary>How a node of a mined chain mines. hocon/vivim.conf documents each setting.</summary>
/// <param name="Duty">The share of one core, from 0 to 1.</param>
/// <param name="RewardKey">Null for the default.</param>
internal sealed record MiningSettings(double Duty, PublicKey? RewardKey, int MinPeers)
{
    /// <exception cref="SettingsException">A value is invalid.</exception>
    public static MiningSettings From(SettingsReader reader)
    {
        const string rewardSetting = "mining.reward-key";
        var text = reader.Text(rewardSetting);
        PublicKey? rewardKey = null;
        if (text.Length > 0)
        {
            rewardKey = Did.TryParseKey(text, out var key) && KeyValidity.IsValid(key)
                ? key
                : throw reader.Wrong(rewardSetting, text, "a did:key without a typing error, such as a person's signing key, or nothing");
        }

        return new MiningSettings(
            reader.Number("mining.duty-percent", 0, 100) / 100.0, rewardKey, (int)reader.Number("mining.min-peers", 0, 100));
    }
}
