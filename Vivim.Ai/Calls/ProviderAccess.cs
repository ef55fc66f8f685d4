using Vivim.Agents.Forms.V1;
using Vivim.Ai.Providers;
using Vivim.Ai.Secrets;
using Vivim.Ai.Settings;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Ai.Calls;

/// <summary>Unseals a provider key's secret for one attempt.</summary>
internal sealed class ProviderAccess(AiSettings settings, MasterKeys masterKeys, ProviderNetwork network)
{
    /// <exception cref="Protocol.Errors.CallRefusedException">MASTER_KEY_UNUSABLE.</exception>
    public ProviderClient CreateClient(V1.ApiKey key, KeySecret? secret) => new(
        network.To(key.AllowsPrivateAddress),
        Provider.Find(key.Provider)!,
        key.Address,
        secret is null ? "" : masterKeys.Open(key, secret),
        settings.StalledAfter);
}
